package emit

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
	"unsafe"

	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
)

// emitter writes SQLite SQL. Every expression it writes is an atom: a name, a
// literal, a call or something in parentheses.
type emitter struct {
	writer
	common    *tree.Common
	constants int // among operands (another)
	joins     int // || between texts

	calls     int // of functions whose bodies are being written, one within the other
	callStart int // where the outermost of them begins in the text

	body *frame // of the function whose body is written, nil outside

	tests bool // a condition is written, for which SQLite jumps and computes no value
}

func newEmitter(c *tree.Common) *emitter {
	return &emitter{writer: writer{buf: make([]byte, 0, 512)}, common: c}
}

// writer writes names and literals.
type writer struct {
	buf    []byte
	bare   *tree.Entry // this entry's columns are written without alias (RETURNING)
	prefix string      // of bare columns: the table's name
	place  Place       // of an expression with bare columns and no prefix
	anchor tree.Expr   // some column of the row that an expression is computed for, or nil (volatile.go)

	collations int // how often COLLATE has been written for an operand
}

// Place is where an expression over the bare columns of a table stands.
type Place uint8

// Places. Only the last may have sub-queries.
const (
	InCondition Place = iota // a check, or the predicate of an index
	InKey                    // of an index
	// InPlainIndex is a key or the predicate of a unique index without catalog.Index.StopsEarly. Format 5 may have
	// written its text. So that text has to stay, although its AND and OR compute all operands where they give a value,
	// and a function in SQL gets a row of NULLs for a NULL.
	InPlainIndex
	InColumn // the value that ALTER TABLE gives it
)

// Bare writes x with the columns of r under their own names alone, as constraints and
// indexes have them. constants is how many of its operands are such.
func Bare(c *tree.Common, r *tree.Entry, x tree.Expr, in Place) (sql string, constants int) {
	e := newEmitter(c)
	e.bare, e.place, e.tests = r, in, in == InCondition
	e.expr(tree.Expanded(x))
	return e.text(), e.constants
}

// rawExpr is what the emitter itself writes in the place of an expression.
type rawExpr struct {
	tree.Base
	write func(e *emitter)
}

func (x *rawExpr) Operand(int) *tree.Expr { return nil }

func (x *rawExpr) Copied() tree.Expr { return x }

func (x *rawExpr) Same(tree.Expr) bool { return false }

// single tells whether nothing but one expression is written, where SQLite allows no
// sub-queries: a constraint or an index.
func (w *writer) single() bool { return w.bare != nil && w.prefix == "" }

// longTextBytes is the length from which a text is not copied out of the buffer.
const longTextBytes = 1 << 20

// text returns what was written, and ends the writing.
func (w *writer) text() string {
	buf := w.buf
	if w.buf = nil; len(buf) < longTextBytes {
		return string(buf)
	}
	return unsafe.String(&buf[0], len(buf))
}

// grow makes room for a literal, and for some text after it: a long one should not be moved for a parenthesis.
func (w *writer) grow(n int) {
	if len(w.buf)+n > cap(w.buf) {
		w.buf = slices.Grow(w.buf, max(n+n/64, len(w.buf)))
	}
}

func (w *writer) s(parts ...string) {
	for _, p := range parts {
		w.buf = append(w.buf, p...)
	}
}

func (w *writer) int(n int) { w.buf = strconv.AppendInt(w.buf, int64(n), 10) }

// comma separates item number i of a list from the one before.
func (w *writer) comma(i int) {
	if i > 0 {
		w.buf = append(w.buf, ", "...)
	}
}

// alias writes the name of a range table entry.
func (w *writer) alias(r *tree.Entry) {
	w.buf = append(w.buf, 'r')
	w.int(r.ID)
}

// name writes an identifier, quoted unless it is one of ours.
func (w *writer) name(n string) {
	if plainName(n) {
		w.buf = append(w.buf, n...)
		return
	}
	w.buf = append(w.buf, '"')
	for i := 0; i < len(n); i++ {
		if n[i] == '"' {
			w.buf = append(w.buf, '"')
		}
		w.buf = append(w.buf, n[i])
	}
	w.buf = append(w.buf, '"')
}

// plainName tells whether n is a letter and digits, like all physical names of
// user relations: no keyword looks like that.
func plainName(n string) bool {
	if len(n) < 2 || n[0] < 'a' || n[0] > 'z' {
		return false
	}
	if n == "rid" {
		return true
	}
	for i := 1; i < len(n); i++ {
		if n[i] < '0' || n[i] > '9' {
			return false
		}
	}
	return true
}

// value writes a literal.
func (w *writer) value(v types.Value) {
	switch v.Kind {
	case types.Null:
		w.s("NULL")
	case types.Int:
		w.buf = strconv.AppendInt(w.buf, v.Int64(), 10)
	case types.Float:
		w.float(v.Float64())
	case types.Text:
		if bytes.IndexByte(v.Bytes, 0) < 0 && utf8.Valid(v.Bytes) {
			w.quote(v.Bytes)
			break
		}
		w.s("CAST(") // a row, which is text for the sake of its collation
		w.value(types.Value{Kind: types.Blob, Bytes: v.Bytes})
		w.s(" AS TEXT)")
	case types.Blob:
		w.grow(2*len(v.Bytes) + 3)
		w.s("x'")
		const digits = "0123456789abcdef"
		for _, b := range v.Bytes {
			w.buf = append(w.buf, digits[b>>4], digits[b&15])
		}
		w.s("'")
	}
}

func (w *writer) quote(b []byte) {
	w.grow(len(b) + bytes.Count(b, []byte("'")) + 2)
	w.buf = append(w.buf, '\'')
	for _, c := range b {
		if c == '\'' {
			w.buf = append(w.buf, '\'')
		}
		w.buf = append(w.buf, c)
	}
	w.buf = append(w.buf, '\'')
}

func (w *writer) float(f float64) {
	switch {
	case math.IsInf(f, 1):
		w.s("9e999")
		return
	case math.IsInf(f, -1):
		w.s("-9e999")
		return
	}
	at := len(w.buf)
	w.buf = strconv.AppendFloat(w.buf, f, 'g', -1, 64)
	if !strings.ContainsAny(string(w.buf[at:]), ".e") {
		w.s(".0")
	}
}

// column writes a reference to a column of a range table entry.
func (e *emitter) column(r *tree.Entry, col int) {
	if virtual := r.Columns[col].Virtual; virtual != nil {
		e.expr(virtual())
		return
	}
	if r.Columns[col].IsTableOID() { // SQLite runs statements over one table only
		e.value(types.IntValue(int64(r.Relation.OID)))
		return
	}
	if r.Columns[col].Hidden && r.Columns[col].Physical == tree.FoundColumn {
		e.s("pg_row_updated(")
		e.expr(tree.RowIDOf(r))
		e.s(")")
		return
	}
	if b := e.common.Binding; b != nil {
		if n, bound := b.Column(r, col); bound {
			e.s("(")
			e.parameter(n)
			if c := types.Collation(r.Columns[col].OID); c != "" { // as the column has
				e.collations++
				e.s(" COLLATE ", c)
			}
			e.s(")")
			return
		}
	}
	switch {
	case e.bare == r:
		if e.prefix != "" && typeconv.Category(r.Columns[col].OID) == 'E' { // in a sub-query of RETURNING a whole REAL comes as an INTEGER
			e.s("(0.0 + ")
			defer e.s(")")
		}
		if e.prefix != "" {
			e.s(e.prefix, ".")
		}
	case r.Kind == tree.ExcludedEntry:
		e.s("excluded.")
	default:
		e.alias(r)
		e.s(".")
	}
	e.columnName(r, col)
}

func (w *writer) columnName(r *tree.Entry, col int) {
	if p := r.Columns[col].Physical; p != "" {
		w.name(p)
		return
	}
	w.s("m")
	w.int(col + 1)
}

// list writes expressions separated by commas.
func (e *emitter) list(xs []tree.Expr) {
	for i, x := range xs {
		e.comma(i)
		e.expr(x)
	}
}

// expand fills a template of pgsql/builtin with the arguments; collated says
// that the first argument is compared.
func (e *emitter) expand(template string, args []tree.Expr, result types.OID, variadic, collated bool) {
	if plain, exact, ok := strings.Cut(template, "~~"); ok {
		template = plain
		if len(args) > 0 && types.ByElements(args[0].Type()) {
			template = exact
		}
	}
	if e.place == InPlainIndex && format5Templates[template] != "" {
		template = format5Templates[template]
	}
	if strings.Contains(template, " COLLATE ") {
		e.collations++
	}
	for i := 0; i < len(template); i++ {
		c := template[i]
		if (c != '$' && c != '@') || i+1 == len(template) {
			e.buf = append(e.buf, c)
			continue
		}
		i++
		d := template[i]
		switch {
		case d == '*':
			e.expandAll(args, c == '@', variadic)
		case c == '@' && d == '0':
			e.int(int(result))
		case c == '@' && d >= '1' && d <= '9':
			e.argType(args, int(d-'1'), variadic)
		case c == '$' && d >= '1' && d <= '9' && int(d-'1') < len(args):
			e.expr(args[d-'1'])
			if collated && d == '1' {
				e.collate(args[0])
			}
		default:
			panic(fmt.Sprintf("template %q does not fit %d arguments", template, len(args)))
		}
	}
}

func (e *emitter) expandAll(args []tree.Expr, typed, variadic bool) {
	for i, x := range args {
		e.comma(i)
		if typed {
			e.argType(args, i, variadic)
			e.s(", ")
		}
		e.expr(x)
	}
}

func (e *emitter) argType(args []tree.Expr, i int, variadic bool) {
	if i >= len(args) {
		e.s("0")
		return
	}
	oid := int(args[i].Type())
	if variadic && i == len(args)-1 {
		oid = -oid
	}
	e.int(oid)
}

// conjunction writes a condition of WHERE: there NULL is as good as false.
func (e *emitter) conjunction(x tree.Expr) {
	defer e.testing()()
	if b, ok := x.(*tree.Bool); ok && b.Kind == tree.And && len(b.Args) > 0 {
		e.chain(" AND ", len(b.Args), func(i int) { e.conjunction(b.Args[i]) })
		return
	}
	if o, ok := x.(*tree.ArrayOp); ok && o.Array != nil && !o.All && tree.NativeOp(o.Op, "=") {
		e.inArray(o)
		return
	}
	e.timeBounds(x)
	e.sameBytes(x)
	e.otherSpelling(x)
	e.asKeys(x)
	e.expr(x)
}
