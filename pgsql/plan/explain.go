package plan

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/planner/explain"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// ExplainPlan is EXPLAIN of a statement. When it is to run, the session plans it again with Options.Facts.
type ExplainPlan struct {
	Statement *Statement
	Options   explain.Options
}

// ErrNoExplanation is for statements that have no plan.
func ErrNoExplanation() *pgerr.Error {
	return pgerr.Unsupported("EXPLAIN of this statement is not supported")
}

// explain plans EXPLAIN.
func (a planner) explain(s *ast.ExplainStmt) *Statement {
	p := &ExplainPlan{Options: explain.Options{Costs: true, Timing: true}}
	for _, o := range s.Options {
		a.explainOption(&p.Options, &o)
	}
	given := func(name string) bool {
		return slices.ContainsFunc(s.Options, func(o ast.DefElem) bool { return o.Name == name })
	}
	if p.Options.Analyze && p.Options.Generic {
		a.failf(-1, pgerr.InvalidParameterValue, "EXPLAIN options ANALYZE and GENERIC_PLAN cannot be used together")
	}
	if p.Options.Serialize != "" && !p.Options.Analyze {
		a.failf(-1, pgerr.InvalidParameterValue, "EXPLAIN option SERIALIZE requires ANALYZE")
	}
	if !given("summary") {
		p.Options.Summary = p.Options.Analyze
	}
	if p.Options.Detailed = a.names.Catalog.Level.Has(level.ExplainDetails); p.Options.Detailed {
		p.Options.Buffers = p.Options.Buffers || p.Options.Analyze && !given("buffers")
	} else if !given("way") {
		p.Options.Way = p.Options.Verbose
	}
	st := &Statement{
		Kind: Explain, Tag: "EXPLAIN", Explain: p,
		Columns: []Column{{Name: "QUERY PLAN", Type: cmp.Or(explainTypes[p.Options.Format], types.TextOID), Typmod: -1}},
	}
	executed := s.Query
	if create, ok := executed.(*ast.CreateTableAsStmt); ok {
		executed = create.Query
	}
	if _, prepared := executed.(*ast.ExecuteStmt); prepared {
		return st
	}
	a.explained = &p.Options
	query, _ := Explained(s)
	declared := len(a.analyzer.Params)
	p.Statement = a.statement(query)
	if p.Statement.Kind == Utility {
		a.fail(-1, ErrNoExplanation())
	}
	if a.finish(p.Statement); p.Options.Generic { // the others are no parameters of the EXPLAIN
		a.analyzer.Params = a.analyzer.Params[:declared]
	}
	return st
}

// explaining returns what the planner needs to show the plan for some facts.
func (a planner) explaining(facts *distribution.Facts) *queryplanner.Explaining {
	printer := &catalog.Printer{Catalog: a.names.Catalog, Path: a.names.Options.SearchPath}
	return &queryplanner.Explaining{
		Analyze: a.explained.Analyze, Timing: a.explained.Timing, Verbose: a.explained.Verbose, Facts: facts,
		Detailed: a.explained.Detailed,
		Show: func(x tree.Expr, qualifier func(*tree.Entry) string) string {
			return printer.ExprText(deparse.InPlan(x, a.names.SQL, &deparse.Plan{Env: facts.Env, Qualifier: qualifier}), false)
		},
	}
}

// Explained returns the statement whose plan an EXPLAIN shows. For DECLARE that is the query of the cursor.
func Explained(s *ast.ExplainStmt) (query ast.Stmt, cursor bool) {
	if declare, ok := s.Query.(*ast.DeclareCursorStmt); ok {
		return declare.Query, true
	}
	return s.Query, false
}

func (a planner) explainOption(p *explain.Options, o *ast.DefElem) {
	on := true
	switch v := o.Arg.(type) {
	case ast.DefBool:
		on = bool(v)
	case ast.DefString:
		on = !strings.EqualFold(string(v), "off") && !strings.EqualFold(string(v), "false")
	case ast.DefInt:
		on = v != 0
	}
	switch o.Name {
	case "analyze":
		p.Analyze = on
	case "verbose":
		p.Verbose = on
	case "way":
		p.Way = on
	case "timing":
		p.Timing = on
	case "summary":
		p.Summary = on
	case "costs":
		p.Costs = on
	case "buffers":
		p.Buffers = on
	case "generic_plan":
		p.Generic = on
	case "serialize":
		p.Serialize = a.serializeFormat(o, on)
	case "settings", "wal", "memory":
		if on {
			a.names.Notice(pgerr.FeatureNotSupported, "EXPLAIN shows no %s", o.Name)
		}
	case "format":
		v, _ := o.Arg.(ast.DefString)
		if p.Format = strings.ToLower(string(v)); explainTypes[p.Format] == 0 {
			a.failf(o.Pos(), pgerr.InvalidParameterValue, "unrecognized value for EXPLAIN option \"format\": \"%s\"", v)
		}
	default:
		a.failf(o.Pos(), pgerr.SyntaxError, "unrecognized EXPLAIN option \"%s\"", o.Name)
	}
}

// serializeFormat returns the format that the option SERIALIZE names, or "" for none.
func (a planner) serializeFormat(o *ast.DefElem, on bool) string {
	given, _ := o.Arg.(ast.DefString)
	switch format := strings.ToLower(string(given)); {
	case !on || format == "none":
		return ""
	case format == "" || format == "text" || format == "binary":
		return cmp.Or(format, "text")
	}
	a.failf(o.Pos(), pgerr.InvalidParameterValue, "unrecognized value for EXPLAIN option \"serialize\": \"%s\"", given)
	return ""
}

var explainTypes = map[string]types.OID{"text": types.TextOID, "yaml": types.TextOID, "json": types.JSONOID, "xml": types.XMLOID}

// Queries returns the plans that the executor runs for the statement: its own, those that rules make of it, or that of the query
// which fills a new table.
func (st *Statement) Queries() (all []*queryplanner.Query) {
	switch {
	case st.Planned != nil:
		return append(all, st.Planned)
	case st.Fill != nil && st.Calls[0].Query != nil:
		return st.Calls[0].Query.Queries()
	case st.Modify != nil:
		for _, s := range st.Modify.Stages {
			all = append(all, st.Modify.Parts[s.Part].Queries()...)
		}
	}
	return all
}

// Tree returns the plan that is shown, which is that of the last of the statement's queries. Without details it has no conditions
// and no keys.
func (p *ExplainPlan) Tree(details bool) *explain.Node {
	queries := p.Statement.Queries()
	if len(queries) == 0 || queries[len(queries)-1].Shown == nil {
		return &explain.Node{Type: "Result"}
	}
	shown := queries[len(queries)-1].Shown
	if !details {
		shown.DropDetails()
	}
	return shown
}

// Details are what the option WAY adds: what the statement does, and which way it takes.
func (p *ExplainPlan) Details(way string) explain.Fields {
	return explain.Fields{{Name: "Effects", Value: cmp.Or(p.Statement.Effects.String(), "none")}, {Name: "Way", Value: way}}
}
