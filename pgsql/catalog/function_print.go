package catalog

import (
	"cmp"
	"strconv"
	"strings"

	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
)

// function writes what pg_get_functiondef and its kin show of a declared function.
func (p *Printer) function(f *Function, what string, sub int) (text string, ok bool) {
	switch what {
	case "function_arguments":
		return p.arguments(f, true), true
	case "function_identity_arguments":
		return p.arguments(f, false), true
	case "function_result":
		return p.result(f), !f.Procedure()
	case "function_arg_default":
		// sub counts all arguments, with the OUT ones.
		n, input := sub-1, 0
		for i := range min(n, len(f.ArgModes)) {
			if m := f.ArgModes[i]; m != 'o' && m != 't' {
				input++
			}
		}
		if f.ArgModes == "" {
			input = n
		}
		if at := input - (len(f.ArgTypes) - len(f.Defaults)); at >= 0 && at < len(f.Defaults) && !(n < len(f.ArgModes) && strings.IndexByte("ot", f.ArgModes[n]) >= 0) {
			return p.ExprText(f.Defaults[at], false), true
		}
		return "", false
	case "sqlbody":
		return p.sqlBody(f), f.Atomic
	}
	return p.definition(f), true
}

// arguments is print_function_arguments: with defaults and OUT arguments, or as they name the
// function.
func (p *Printer) arguments(f *Function, all bool) string {
	list, modes := f.AllTypes, f.ArgModes
	if list == nil {
		list = f.ArgTypes
	}
	if modes == "" {
		modes = strings.Repeat("i", len(list))
	}
	var parts []string
	input := 0
	for i, t := range list {
		part := ""
		switch modes[i] {
		case 't':
			continue
		case 'o':
			part = "OUT "
		case 'b':
			part = "INOUT "
		case 'v':
			part = "VARIADIC "
		case 'i':
			if f.Procedure() {
				part = "IN "
			}
		}
		if i < len(f.ArgNames) && f.ArgNames[i] != "" {
			part += QuoteIdent(f.ArgNames[i]) + " "
		}
		part += p.TypeName(t, types.TypmodUnknown)
		if modes[i] != 'o' {
			if n := input - (len(f.ArgTypes) - len(f.Defaults)); all && n >= 0 {
				part += " DEFAULT " + p.ExprText(f.Defaults[n], false)
			}
			input++
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

// result is print_function_rettype.
func (p *Printer) result(f *Function) string {
	var columns []string
	for i := range f.ArgModes {
		if f.ArgModes[i] == 't' {
			columns = append(columns, QuoteIdent(f.ArgNames[i])+" "+p.TypeName(f.AllTypes[i], types.TypmodUnknown))
		}
	}
	name := p.TypeName(f.ResultType, types.TypmodUnknown)
	switch {
	case len(columns) > 0:
		return "TABLE(" + strings.Join(columns, ", ") + ")"
	case f.ReturnsSet:
		return "SETOF " + name
	}
	return name
}

// Costs and numbers of rows that are not shown.
const (
	DefaultCost = 100
	DefaultRows = 1000
)

func (p *Printer) definition(f *Function) string {
	if f.Atomic {
		return p.heading(f) + p.sqlBody(f) + "\n"
	}
	return p.heading(f) + "AS " + quotedBody(f)
}

// heading is the definition of a function up to its body.
func (p *Printer) heading(f *Function) string {
	var b strings.Builder
	b.WriteString("CREATE OR REPLACE " + strings.ToUpper(f.Word()) + " " + QualifiedName(f.Schema, f.Name) + "(" + p.arguments(f, true) + ")\n")
	if !f.Procedure() {
		b.WriteString(" RETURNS " + p.result(f) + "\n")
	}
	b.WriteString(" LANGUAGE " + QuoteIdent(f.ShownLanguage()) + "\n")
	if options := functionOptions(f); options != "" {
		b.WriteString(options + "\n")
	}
	for _, item := range f.Config {
		name, value, _ := strings.Cut(item, "=")
		b.WriteString(" SET " + QuoteIdent(name) + " TO " + configValue(name, value) + "\n")
	}
	return b.String()
}

func quotedBody(f *Function) string {
	tag := "$" + f.Word()
	for strings.Contains(f.shownBody(), tag) {
		tag += "x"
	}
	return tag + "$" + f.shownBody() + tag + "$\n"
}

// functionOptions are the attributes that are not the usual ones.
func functionOptions(f *Function) string {
	s := map[byte]string{'i': " IMMUTABLE", 's': " STABLE"}[f.Volatility]
	s += map[byte]string{'s': " PARALLEL SAFE", 'r': " PARALLEL RESTRICTED"}[f.Parallel]
	for _, option := range []struct {
		set  bool
		word string
	}{{f.Strict, " STRICT"}, {f.Definer, " SECURITY DEFINER"}, {f.Leakproof, " LEAKPROOF"}} {
		if option.set {
			s += option.word
		}
	}
	usual := float64(DefaultCost)
	if f.ShownLanguage() == internalLanguage || f.Language == "c" {
		usual = 1
	}
	if f.Cost != usual {
		s += " COST " + strconv.FormatFloat(f.Cost, 'g', 6, 64)
	}
	if f.Rows > 0 && f.Rows != DefaultRows {
		s += " ROWS " + strconv.FormatFloat(f.Rows, 'g', 6, 64)
	}
	return s
}

// configValue writes the value of a setting. Some are lists of names, which have their quotes
// already.
func configValue(name, value string) string {
	if name != "search_path" && name != "temp_tablespaces" {
		return quote.Literal(value)
	}
	names := SplitNames(value)
	for i := range names {
		names[i] = quote.Literal(names[i])
	}
	return strings.Join(names, ", ")
}

// sqlBody is print_function_sqlbody. The statement of RETURN is a SELECT without a semicolon.
func (p *Printer) sqlBody(f *Function) string {
	text := p.ExprText(f.Body, false)
	if p.Body != nil && f.Atomic {
		text = cmp.Or(p.showOperators(p.showNames(p.Body(f))), text)
	}
	if text == "" {
		return "BEGIN ATOMIC\nEND"
	}
	if !strings.HasSuffix(text, ";") {
		return "RETURN " + strings.TrimPrefix(text, "SELECT ")
	}
	return "BEGIN ATOMIC\n" + text + "\nEND"
}
