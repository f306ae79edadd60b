package expr

import (
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Templates
//
// pgsql/builtin defines each function by a template in SQLite's SQL, because checks and the keys of indexes are computed
// by SQLite. Most templates are a call of a Go function or a comparison. Those become nodes here. The few others
// become a Lookup, and so do the functions that read a catalog (catalogs.go). No immutable function does, since the table writer has no SQLite to ask.

// Template is a template of pgsql/builtin with its arguments.
type Template struct {
	SQL      string
	Args     []*Expr
	Result   types.OID
	Variadic bool // the last argument is the array of a call with VARIADIC
	// Complete, unless it is nil, is given each Call and Lookup that the template itself makes.
	Complete func(*Expr)
}

// sharedSizeMax is the size up to which an argument that is needed twice is computed twice.
const sharedSizeMax = 12

// Share gives use an expression for the value of x that may be computed any number of times.
func (c *Compiler) Share(x *Expr, use func(*Expr) *Expr) *Expr {
	if x.size <= sharedSizeMax && !x.volatile && !x.costly {
		return use(x)
	}
	slot := c.NewSlots(1)
	body := use(ColumnAt(slot, x.Type))
	return New(Expr{Kind: Let, Type: body.Type, Slot: slot, Args: []*Expr{x, body}})
}

// Expand returns the expression of a template.
func (c *Compiler) Expand(t Template) *Expr {
	if plain, exact, ok := strings.Cut(t.SQL, "~~"); ok {
		if t.SQL = plain; len(t.Args) > 0 && types.ByElements(t.Args[0].Type) {
			t.SQL = exact
		}
	}
	return c.expandFrom(t, 0)
}

// expandFrom first shares those arguments from a number on that the template has more than once.
func (c *Compiler) expandFrom(t Template, from int) *Expr {
	for i := from; i < min(len(t.Args), 9); i++ {
		if strings.Count(t.SQL, "$"+string(rune('1'+i))) > 1 {
			return c.Share(t.Args[i], func(shared *Expr) *Expr {
				t.Args = slices.Clone(t.Args)
				t.Args[i] = shared
				return c.expandFrom(t, i+1)
			})
		}
	}
	return t.expression(t.SQL).As(t.Result)
}

// Invocation returns the name and the arguments of a template that is one call, as those of aggregates and of
// set-returning functions are.
func (t Template) Invocation() (name string, args []*Expr) {
	name, list, _ := strings.Cut(strings.TrimSuffix(t.SQL, ")"), "(")
	p := templateParser{Template: &t, rest: list}
	for p.skipBlanks(); p.rest != "" && p.rest != "*"; p.accept(",") {
		if all, ok := p.allArguments(); ok {
			args = append(args, all...)
		} else {
			args = append(args, t.expression(p.cutItem()))
		}
	}
	return name, args
}

// expression parses a part of the template.
func (t *Template) expression(sql string) *Expr {
	p := templateParser{Template: t, rest: sql}
	x := p.or()
	if p.skipBlanks(); p.failed || p.rest != "" {
		return t.lookup(sql)
	}
	return x.Expr
}

// lookup leaves a part of the template to SQLite.
func (t *Template) lookup(sql string) *Expr {
	params, oids := make([]string, len(t.Args)), make([]types.OID, len(t.Args))
	for i := range t.Args {
		params[i], oids[i] = "?"+strconv.Itoa(i+1), types.OID(t.typeOf(i))
	}
	x := Expr{Kind: Lookup, Name: "SELECT " + builtin.Expand(sql, params, oids, t.Result), Args: t.Args}
	for word := range strings.FieldsFuncSeq(sql, func(r rune) bool { return r > 'z' || !isWordByte(byte(r)) }) {
		routine := builtin.ScalarNamed(word)
		x.Varies = x.Varies || routine != nil && routine.Volatile()
	}
	return t.completed(x)
}

func (t *Template) completed(x Expr) *Expr {
	if t.Complete != nil {
		t.Complete(&x)
	}
	return New(x)
}

// typeOf returns the number that @n stands for.
func (t *Template) typeOf(arg int) int64 {
	switch {
	case arg >= len(t.Args):
		return 0
	case t.Variadic && arg == len(t.Args)-1:
		return -int64(t.Args[arg].Type)
	}
	return int64(t.Args[arg].Type)
}

// templateParser reads the part of SQLite's grammar of expressions that templates mostly keep to.
type templateParser struct {
	*Template
	rest   string
	failed bool
}

// operand is an expression, and the collation that COLLATE gives it.
type operand struct {
	*Expr
	collation string
}

func (p *templateParser) fail() operand {
	p.failed, p.rest = true, ""
	return operand{Expr: Null}
}

func (p *templateParser) skipBlanks() { p.rest = strings.TrimLeft(p.rest, " ") }

func isWordByte(c byte) bool {
	return c == '_' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

// accept takes a token if it comes next.
func (p *templateParser) accept(token string) bool {
	p.skipBlanks()
	rest, ok := strings.CutPrefix(p.rest, token)
	if !ok || rest != "" && isWordByte(token[0]) && isWordByte(rest[0]) {
		return false
	}
	p.rest = rest
	return true
}

func (p *templateParser) expect(token string) {
	if !p.accept(token) {
		p.fail()
	}
}

func (p *templateParser) word() (word string) {
	p.skipBlanks()
	n := 0
	for n < len(p.rest) && isWordByte(p.rest[n]) {
		n++
	}
	word, p.rest = p.rest[:n], p.rest[n:]
	return word
}

// cutItem takes the text up to the next comma of the list.
func (p *templateParser) cutItem() (item string) {
	n := 0
	for depth, quoted := 0, false; n < len(p.rest) && (depth > 0 || quoted || p.rest[n] != ','); n++ {
		switch c := p.rest[n]; {
		case c == '\'':
			quoted = !quoted
		case c == '(' && !quoted:
			depth++
		case c == ')' && !quoted:
			depth--
		}
	}
	item, p.rest = p.rest[:n], p.rest[n:]
	return item
}

func (p *templateParser) or() operand {
	x := p.and()
	for p.accept("OR") {
		x = operand{Expr: Any(x.Expr, p.and().Expr)}
	}
	return x
}

func (p *templateParser) and() operand {
	x := p.not()
	for p.accept("AND") {
		x = operand{Expr: All(x.Expr, p.not().Expr)}
	}
	return x
}

func (p *templateParser) not() operand {
	if p.accept("NOT") {
		return operand{Expr: Negated(p.not().Expr)}
	}
	return p.comparison()
}

var templateComparisons = []struct {
	token string
	op    Comparison
}{
	{"<=", LessOrEqual}, {">=", GreaterOrEqual}, {"<>", NotEqual}, {"=", Equal}, {"<", Less}, {">", Greater}, {"IS NOT", Distinct}, {"IS", NotDistinct},
}

func (p *templateParser) comparison() operand {
	left := p.bits()
	if !left.volatile && p.accept("IN") {
		return p.in(left)
	}
	for _, c := range templateComparisons {
		if p.accept(c.token) {
			return operand{Expr: compareOperands(left, c.op, p.bits())}
		}
	}
	return left
}

// compareOperands compares under the collation that one of the operands names, and otherwise under that of their type.
func compareOperands(left operand, op Comparison, right operand) *Expr {
	if right.Expr == Null && op == NotDistinct {
		return NullTest(left.Expr)
	} else if right.Expr == Null && op == Distinct {
		return Negated(NullTest(left.Expr))
	}
	collation := types.Collation(left.Type)
	for _, named := range []string{right.collation, left.collation} {
		if named != "" {
			collation = named
		}
	}
	return Compared(left.Expr, op, right.Expr, OrderNamed(collation, left.Type))
}

func (p *templateParser) bits() operand { return p.chain(p.sum, "&", "|", ">>") }

func (p *templateParser) sum() operand { return p.chain(p.product, "+", "-") }

func (p *templateParser) product() operand { return p.chain(p.concatenation, "*", "/") }

// chain reads operands that are joined by some operators of one precedence.
func (p *templateParser) chain(next func() operand, operators ...string) operand {
	for x := next(); ; {
		at := slices.IndexFunc(operators, p.accept)
		if at < 0 {
			return x
		}
		x = native(operators[at], x.Expr, next().Expr)
	}
}

// in reads the list of IN.
func (p *templateParser) in(left operand) operand {
	p.expect("(")
	defer p.expect(")")
	found := compareOperands(left, Equal, p.bits())
	for p.accept(",") {
		found = Any(found, compareOperands(left, Equal, p.bits()))
	}
	return operand{Expr: found}
}

func native(name string, args ...*Expr) operand {
	return operand{Expr: New(Expr{Kind: Native, Name: name, Args: args})}
}

func (p *templateParser) concatenation() operand {
	x := p.collated()
	for p.accept("||") {
		parts := []*Expr{x.Expr}
		if x.Kind == Concat && len(x.Args) < concatPartsMax {
			parts = slices.Clip(x.Args)
		}
		x = operand{Expr: Node(Concat, 0, append(parts, p.collated().Expr)...)}
	}
	return x
}

// concatPartsMax bounds the parts that one node joins, so that a long chain is made in linear time.
const concatPartsMax = 100

func (p *templateParser) collated() operand {
	x := p.primary()
	for p.accept("COLLATE") {
		x.collation = p.word()
	}
	return x
}

func (p *templateParser) primary() operand {
	switch {
	case p.accept("("):
		defer p.expect(")")
		return p.or()
	case p.accept("+"):
		return p.primary()
	case p.accept("~"):
		return native("~", p.primary().Expr)
	case p.accept("$"):
		if n, err := strconv.Atoi(p.word()); err == nil && n >= 1 && n <= len(p.Args) {
			return operand{Expr: p.Args[n-1]}
		}
	case p.accept("@0"):
		return integer(int64(p.Result))
	case p.accept("@"):
		if n, err := strconv.Atoi(p.word()); err == nil {
			return integer(p.typeOf(n - 1))
		}
	case p.accept("'"):
		return p.quoted(types.Text)
	case strings.HasPrefix(p.rest, "x'"):
		p.rest = p.rest[2:]
		return p.quoted(types.Blob)
	case p.accept("CASE"):
		return p.cases()
	case p.accept("CAST"):
		p.expect("(")
		x := p.or()
		p.expect("AS")
		defer p.expect(")")
		if to := p.word(); natives[to] != nil {
			return native(to, x.Expr)
		}
	default:
		return p.named()
	}
	return p.fail()
}

func integer(n int64) operand { return operand{Expr: Constant(types.IntValue(n), 0)} }

// quoted reads a literal up to its closing quote.
func (p *templateParser) quoted(kind types.Kind) operand {
	text, rest, closed := strings.Cut(p.rest, "'")
	bytes, err := []byte(text), error(nil)
	if kind == types.Blob {
		bytes, err = hex.DecodeString(text)
	}
	if p.rest = rest; !closed || err != nil {
		return p.fail()
	}
	return operand{Expr: Constant(types.Value{Kind: kind, Bytes: bytes}, 0)}
}

// named reads a number, a keyword or a call.
func (p *templateParser) named() operand {
	sign := ""
	if p.accept("-") {
		sign = "-"
	}
	word := sign + p.word()
	switch {
	case word == "NULL":
		return operand{Expr: Null}
	case word == "true":
		return operand{Expr: True}
	case word == "false":
		return operand{Expr: False}
	case !strings.HasPrefix(p.rest, "("):
		if n, err := strconv.ParseInt(word, 10, 64); err == nil {
			return integer(n)
		}
		return p.fail()
	}
	p.expect("(")
	var args []*Expr
	var first operand
	for !p.accept(")") && !p.failed {
		if len(args) > 0 {
			p.expect(",")
		}
		if all, ok := p.allArguments(); ok {
			args = append(args, all...)
		} else if x := p.or(); len(args) == 0 {
			first, args = x, append(args, x.Expr)
		} else {
			args = append(args, x.Expr)
		}
	}
	return p.call(word, first, args)
}

// allArguments reads $* or @*.
func (p *templateParser) allArguments() (args []*Expr, ok bool) {
	if p.accept("$*") {
		return p.Args, true
	} else if !p.accept("@*") {
		return nil, false
	}
	for i, arg := range p.Args {
		args = append(args, integer(p.typeOf(i)).Expr, arg)
	}
	return args, true
}

func (p *templateParser) call(name string, first operand, args []*Expr) operand {
	switch routine := builtin.ScalarNamed(name); {
	case routine != nil:
		return operand{Expr: p.completed(Expr{Kind: Call, Routine: routine, Name: name, Args: args, Varies: routine.Volatile()})}
	case name == "coalesce" || name == "ifnull":
		return operand{Expr: Node(Coalesce, 0, args...)}
	case name == "iif" && len(args) == 3:
		return operand{Expr: Node(Case, 0, args...)}
	case name == "nullif" && len(args) == 2 && !args[0].volatile:
		return operand{Expr: Node(Case, 0, compareOperands(first, Equal, operand{Expr: args[1]}), Null, args[0])}
	case slices.Contains(arity[name], len(args)):
		return native(name, args...)
	}
	return p.fail()
}

func (p *templateParser) cases() operand {
	var tested operand
	if p.skipBlanks(); !strings.HasPrefix(p.rest, "WHEN ") {
		if tested = p.or(); tested.volatile {
			return p.fail()
		}
	}
	var args []*Expr
	for p.accept("WHEN") {
		when := p.or()
		if tested.Expr != nil {
			when.Expr = compareOperands(tested, Equal, when)
		}
		p.expect("THEN")
		args = append(args, when.Expr, p.or().Expr)
	}
	otherwise := Null
	if p.accept("ELSE") {
		otherwise = p.or().Expr
	}
	p.expect("END")
	return operand{Expr: Node(Case, 0, append(args, otherwise)...)}
}
