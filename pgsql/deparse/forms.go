package deparse

import "polyreme/pgsql/parse/ast"

// formWords is how a call is printed that was written in a form of SQL's own, "" where it is printed as any other.
// Digits stand for its arguments, from 0 on. similar tells that SUBSTRING has a pattern. (get_func_sql_syntax)
func formWords(form ast.FuncForm, function string, args int, similar bool) string {
	last := func(with int, words string) string { return map[int]string{with: words}[args] }
	switch form {
	case ast.TrimForm:
		return "TRIM(" + map[string]string{"btrim": "BOTH", "ltrim": "LEADING", "rtrim": "TRAILING"}[function] + last(2, " 1") + " FROM 0)"
	case ast.PositionForm:
		return "POSITION((1) IN (0))"
	case ast.CollationForForm:
		return "COLLATION FOR (0)"
	case ast.OverlayForm:
		return "OVERLAY(0 PLACING 1 FROM 2" + last(4, " FOR 3") + ")"
	case ast.OverlapsForm:
		return "((0, 1) OVERLAPS (2, 3))"
	case ast.SubstringForm:
		if similar {
			return "SUBSTRING(0 SIMILAR 1 ESCAPE 2)"
		}
		return "SUBSTRING(0 FROM 1" + last(3, " FOR 2") + ")"
	}
	return ""
}

// fillForm writes such words with their arguments.
func fillForm(words string, write func(...string), argument func(i int)) {
	for i := range len(words) {
		if c := words[i]; c >= '0' && c <= '9' {
			argument(int(c - '0'))
		} else {
			write(words[i : i+1])
		}
	}
}
