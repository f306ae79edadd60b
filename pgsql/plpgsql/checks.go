package plpgsql

import (
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file has what the settings plpgsql.extra_errors, extra_warnings and print_strict_params ask for.

// noteShadowing notes the declaration of a name that a block around has, too.
func (p *parser) noteShadowing(at *parse.Token, name string) {
	if _, _, ok := p.scope.find([]string{name}); ok {
		e := pgerr.New(pgerr.DuplicateAlias, "variable \"%s\" shadows a previously defined variable", name)
		p.function.Shadowing = append(p.function.Shadowing, e.At(ast.Character(p.body, at.Start)))
	}
}

// checks tells whether a check is switched on.
func (c *call) checks(check settings.Checks) bool {
	s := c.host.PLpgSQL()
	return (s.Errors|s.Warnings)&check != 0
}

// report returns what a check has found as an error, or warns of it.
func (c *call) report(check settings.Checks, e *pgerr.Error) error {
	if c.host.PLpgSQL().Errors&check != 0 {
		return e
	}
	e.Severity = "WARNING"
	c.host.Notice(e)
	return nil
}

// checkWidths is strict_multi_assignment for a row that has so many fields, and so many places to go to.
func (c *call) checkWidths(fields, places int) error {
	if fields == places || !c.checks(settings.StrictMultiAssignment) {
		return nil
	}
	setting, times := "extra_warnings", max(places-fields, 1)
	if c.host.PLpgSQL().Errors&settings.StrictMultiAssignment != 0 {
		setting = "extra_errors"
	}
	for range times {
		err := c.report(settings.StrictMultiAssignment, pgerr.New(pgerr.DatatypeMismatch, "number of source and target fields in assignment does not match").
			WithDetail("strict_multi_assignment check of %s is active.", setting).WithHint("Make sure the query returns the exact list of columns."))
		if err != nil {
			return err
		}
	}
	return nil
}

// shownParameters adds the parameters of its statement to an error of INTO STRICT.
func (c *call) shownParameters(e *pgerr.Error, st *Statement, params []types.Value) *pgerr.Error {
	if !c.printsParams {
		return e
	}
	order := make([]int, len(params))
	for i := range order {
		order[i] = i
	}
	if st.sources != nil {
		slices.SortStableFunc(order, func(a, b int) int { return st.sources[a].variable - st.sources[b].variable })
	}
	var shown []string
	for _, i := range order {
		name, text := fmt.Sprint("$", i+1), "NULL"
		if st.sources != nil && st.sources[i].variable < 0 {
			continue
		} else if st.sources != nil {
			name = c.nameOf(st.sources[i])
		}
		if !params[i].IsNull() {
			text = "'" + strings.ReplaceAll(string(types.AppendText(nil, st.Params[i], -1, params[i], c.host.Env())), "'", "''") + "'"
		}
		shown = append(shown, name+" = "+text)
	}
	if shown == nil {
		return e
	}
	return e.WithDetail("parameters: %s", strings.Join(shown, ", "))
}

func (c *call) nameOf(from source) string {
	name := c.variables[from.variable].name
	if from.field >= 0 {
		name += "." + c.values[from.variable].shape.fields[from.field].Name
	}
	return name
}
