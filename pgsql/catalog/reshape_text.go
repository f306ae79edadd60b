package catalog

import (
	"bytes"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// ReshapedFields returns the arguments of a ROW(…) of a composite type for the attributes that the type has in a later catalog. A new attribute gets null.
func ReshapedFields[T any](before, after *Catalog, oid types.OID, args []T, null T) (reshaped []T) {
	was, is := before.Composite(oid), after.Composite(oid)
	if was == nil || is == nil || len(was.LiveColumns()) != len(args) {
		return args
	}
	for i, c := range was.LiveColumns() {
		if !is.Columns[c.Num-1].Dropped {
			reshaped = append(reshaped, args[i])
		}
	}
	return append(reshaped, slices.Repeat([]T{null}, len(is.LiveColumns())-len(reshaped))...)
}

// ReshapedText is Reshaped for the rows that an expression of the catalog spells out, as constants or with ROW(…).
func (c *Catalog) ReshapedText(was *Catalog, text string) string {
	if !slices.ContainsFunc(UsedTypes(text), func(oid types.OID) bool { return !c.SameFields(was, oid) }) {
		return text
	}
	return scanTypes(c.reshapeConstructors(was, text), func(literal *string, oid types.OID) string {
		if literal == nil {
			return TypeMark(oid)
		}
		return "'" + strings.ReplaceAll(c.reshapedLiteral(was, oid, *literal), "'", "''") + "'::" + TypeMark(oid)
	})
}

func (c *Catalog) reshapedLiteral(was *Catalog, oid types.OID, literal string) string {
	v, err := types.ParseText(oid, -1, []byte(literal), was.StoredEnv())
	if err != nil || c.SameFields(was, oid) {
		return literal
	}
	return string(types.AppendText(nil, oid, -1, c.Reshaped(was, oid, v), c.StoredEnv()))
}

// reshapeConstructors applies ReshapedFields to each ROW(…)::type of a text, the innermost first.
func (c *Catalog) reshapeConstructors(was *Catalog, text string) string {
	var out []byte
	var open [][]int // for each open bracket, the offsets in out at which its arguments begin
	for i, end := 0, 0; i < len(text); i = end {
		end = i + 1
		switch last := len(open) - 1; {
		case text[i] == '\'' || text[i] == '"':
			end = QuotedEnd(text, i)
		case text[i] == '(' || text[i] == '[':
			open = append(open, []int{len(out) + 1})
		case last < 0:
		case text[i] == ',':
			open[last] = append(open[last], len(out)+1)
		case text[i] == ')' || text[i] == ']':
			head := out[:open[last][0]]
			if oid := castAt(text[end:]); oid != 0 && bytes.HasSuffix(head, []byte("ROW(")) {
				out = append(head, strings.Join(ReshapedFields(was, c, oid, cutArguments(out, open[last]), "NULL"), ", ")...)
			}
			open = open[:last]
		}
		out = append(out, text[i:end]...)
	}
	return string(out)
}

// castAt returns the declared type of the cast with which a text begins, or 0.
func castAt(text string) types.OID {
	name, ok := strings.CutPrefix(text, `::"`)
	if !ok {
		return 0
	}
	name, _, _ = strings.Cut(name, `"`)
	return MarkedType(name)
}

// cutArguments returns the arguments at the end of a text, which begin at some offsets.
func cutArguments(text []byte, starts []int) (args []string) {
	for i, start := range starts {
		end := len(text)
		if i+1 < len(starts) {
			end = starts[i+1] - len(",")
		}
		if start < end {
			args = append(args, string(bytes.TrimLeft(text[start:end], " ")))
		}
	}
	return args
}
