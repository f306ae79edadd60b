package analyze

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The catalog keeps a rule as one query over its relation, as old and new. The name of each column says what it is:
//
//	condition   that of the rule
//	insert n    EXISTS (SELECT n columns, RETURNING … FROM table), and after it
//	source 0    EXISTS (the query or VALUES)
//	conflict n  EXISTS (SELECT n keys FROM table WHERE …), each called by its operator class, and perhaps after it
//	upsert n    EXISTS (SELECT n times a column and its value FROM table, table AS excluded WHERE …)
//	update n    EXISTS (SELECT n times a column and its value, RETURNING … FROM table, others WHERE …)
//	delete 0    EXISTS (SELECT RETURNING … FROM table, others WHERE …)
//	select 0    EXISTS (the query)
//	notify 0    EXISTS (SELECT pg_notify(…))
//
// A column that is assigned to may be an element or a field of one. A value that is called deparse.RuleDefault stands for DEFAULT.

// ruleRows are the names of the rows that the rules for an event see.
var ruleRows = map[byte][]string{'2': {"old", "new"}, '3': {"new"}, '4': {"old"}}

// RuleQuery checks the definition of a rule, and returns that query. (transformRuleStmt)
func (a *Analyzer) RuleQuery(on *catalog.Relation, s *ast.RuleStmt) *ast.SelectStmt {
	sel := &ast.SelectStmt{}
	for _, name := range ruleRows[s.Event] {
		sel.From = append(sel.From, &ast.RangeVar{At: ast.NoPos, Schema: on.SchemaName, Name: on.Name, Alias: &ast.Alias{Name: name}})
	}
	opt := a.names.Options
	opt.Defines = true
	own := New(a.names.SQL, opt, Statement|Printing)
	outer := &selection{own, &Scope{}, &tree.Query{}}
	outer.q.Level = &outer.s.Level
	if outer.from(sel.From); s.Where != nil {
		own.CoerceBool(own.ExprIn(outer.s, s.Where, inWhere), "WHERE")
		sel.Targets = append(sel.Targets, ast.ResTarget{Name: "condition", Value: s.Where})
	}
	for i := range outer.s.Items {
		outer.s.Items[i].hasCols = false
	}
	returns := false
	for _, action := range s.Actions {
		a.checkRuleRows(s, action)
		checked := Modifier{Analyzer: own, outer: outer}.modification(action)
		if returning := *checked.returning(); returning != nil {
			a.checkRuleReturning(on, s, returning, returns)
			returns = true
		}
		sel.Targets = append(sel.Targets, a.actionColumns(action, checked)...)
	}
	return sel
}

// checkRuleRows refuses an action that reads a row which the event does not have.
func (a *Analyzer) checkRuleRows(s *ast.RuleStmt, action ast.Stmt) {
	absent := map[byte]string{'3': "old", '4': "new"}[s.Event]
	deparse.VisitNodes(action, func(n any) bool {
		if ref, ok := n.(*ast.ColumnRef); ok && (len(ref.Names) == 2 || len(ref.Names) == 1 && ref.Star) && ref.Names[0] == absent {
			a.failf(-1, pgerr.InvalidObjectDefinition, "ON %s rule cannot use %s", (&catalog.Rule{Event: s.Event}).Verb(), strings.ToUpper(absent))
		}
		return true
	})
}

// checkRuleReturning is checkRuleResultList.
func (a *Analyzer) checkRuleReturning(on *catalog.Relation, s *ast.RuleStmt, list []tree.Target, second bool) {
	columns := on.LiveColumns()
	switch {
	case second:
		a.failf(-1, pgerr.FeatureNotSupported, "cannot have multiple RETURNING lists in a rule")
	case s.Where != nil:
		a.failf(-1, pgerr.FeatureNotSupported, "RETURNING lists are not supported in conditional rules")
	case !s.Instead:
		a.failf(-1, pgerr.FeatureNotSupported, "RETURNING lists are not supported in non-INSTEAD rules")
	case len(list) > len(columns):
		a.failf(-1, pgerr.InvalidObjectDefinition, "RETURNING list has too many entries")
	case len(list) < len(columns):
		a.failf(-1, pgerr.InvalidObjectDefinition, "RETURNING list has too few entries")
	}
	for i, t := range list {
		if c := columns[i]; t.X.Type() != c.Type {
			a.fail(-1, pgerr.New(pgerr.InvalidObjectDefinition, "RETURNING list's entry %d has different type from column \"%s\"", i+1, c.Name).
				WithDetail("RETURNING list entry has type %s, but column has type %s.", a.names.TypeText(t.X.Type()), a.names.TypeText(c.Type)))
		}
	}
}

func (a *Analyzer) notInRule(there bool, what string) {
	if there {
		a.fail(-1, pgerr.Unsupported("%s is not supported in a rule", what).WithHint("Use a trigger."))
	}
}

func ruleColumn(verb string, n int, sel *ast.SelectStmt) ast.ResTarget {
	return ast.ResTarget{Name: verb + " " + strconv.Itoa(n), Value: &ast.SubLink{Kind: ast.ExistsSubLink, Query: sel}}
}

// actionColumns returns the columns of that query for an action.
func (a *Analyzer) actionColumns(action ast.Stmt, checked modification) []ast.ResTarget {
	switch s := action.(type) {
	case *ast.InsertStmt:
		return a.insertAsColumns(s, checked)
	case *ast.UpdateStmt:
		a.notInRule(s.With != nil, "WITH")
		sel := &ast.SelectStmt{From: append([]ast.TableExpr{s.Rel}, s.From...), Where: s.Where}
		sel.Targets = a.setAsColumns(s.Rel, s.Set, checked)
		sel.Targets = append(sel.Targets, s.Returning...)
		return []ast.ResTarget{ruleColumn("update", len(s.Set), sel)}
	case *ast.DeleteStmt:
		a.notInRule(s.With != nil, "WITH")
		return []ast.ResTarget{ruleColumn("delete", 0, &ast.SelectStmt{Targets: s.Returning, From: append([]ast.TableExpr{s.Rel}, s.Using...), Where: s.Where})}
	case *ast.NotifyStmt:
		texts := []ast.Expr{&ast.Const{Kind: ast.ConstString, Text: s.Channel}, &ast.Const{Kind: ast.ConstString, Text: s.Payload}}
		return []ast.ResTarget{ruleColumn("notify", 0, &ast.SelectStmt{Targets: []ast.ResTarget{{Value: &ast.FuncCall{Name: []string{"pg_notify"}, Args: texts}}}})}
	}
	sel, ok := action.(*ast.SelectStmt)
	a.notInRule(!ok || sel.Op != ast.SetOpNone || sel.Values != nil || sel.With != nil, "this statement")
	return []ast.ResTarget{ruleColumn("select", 0, sel)}
}

func (a *Analyzer) setAsColumns(rel *ast.RangeVar, set []ast.ResTarget, checked modification) (columns []ast.ResTarget) {
	for _, t := range set {
		if several, ok := t.Value.(*ast.MultiAssign); ok {
			row, listed := several.Source.(*ast.RowExpr)
			a.notInRule(!listed || len(row.Args) != several.Columns, "SET of several columns to other than a list")
			t.Value = row.Args[several.Column-1]
		}
		target := a.ruleTarget(rel, t, checked)
		value := ast.ResTarget{Value: a.asColumn(t.Value, target.oid)}
		if isDefault(t.Value) {
			value = ast.ResTarget{Name: deparse.RuleDefault, Value: target.read.Value}
		}
		columns = append(columns, target.read, value)
	}
	return columns
}

// ruleTarget is what an action assigns to.
type ruleTarget struct {
	read ast.ResTarget
	oid  types.OID
}

func (a *Analyzer) ruleTarget(rel *ast.RangeVar, t ast.ResTarget, checked modification) ruleTarget {
	target := ruleTarget{columnNamed(rel, t.Name), checked.named().Column(t.Name).Type}
	for i, step := range t.Indirection {
		switch {
		case step.Kind == ast.FieldStep:
			target.oid = a.names.Catalog.Composite(target.oid).Column(step.Name).Type
		case i > 0 && t.Indirection[i-1].Kind != ast.FieldStep: // one of several subscripts
		case !slices.ContainsFunc(t.Indirection[i:][:subscriptSteps(t.Indirection[i:])], isSlice):
			a.notInRule(types.ElemOf(target.oid) == 0 && target.oid != types.JSONBOID, "assignment to a part of "+a.names.TypeText(target.oid))
			target.oid = cmp.Or(types.ElemOf(target.oid), target.oid)
		}
	}
	if t.Indirection != nil {
		target.read.Value = &ast.IndirectionExpr{X: target.read.Value, Steps: t.Indirection}
	}
	return target
}

func isSlice(step ast.Indirection) bool { return step.Kind == ast.SliceStep }

// assignedBy is the inverse of ruleTarget.
func assignedBy(read ast.Expr) ast.ResTarget {
	if part, ok := read.(*ast.IndirectionExpr); ok {
		t := assignedBy(part.X)
		t.Indirection = append(t.Indirection, part.Steps...)
		return t
	}
	return ast.ResTarget{Name: read.(*ast.ColumnRef).Names[1]}
}

// noOpClass is what a key of ON CONFLICT is called that names none.
const noOpClass = "-"

func (a *Analyzer) conflictAsColumns(s *ast.InsertStmt, checked modification) []ast.ResTarget {
	c := s.OnConflict
	if c == nil {
		return nil
	}
	infer := cmp.Or(c.Infer, &ast.InferClause{})
	a.notInRule(infer.Constraint != "", "ON CONFLICT ON CONSTRAINT")
	a.notInRule(readsRuleRows(c), "OLD or NEW in ON CONFLICT")
	keys := &ast.SelectStmt{From: []ast.TableExpr{s.Rel}, Where: infer.Where}
	for _, e := range infer.Elems {
		key := ast.ResTarget{Name: cmp.Or(strings.Join(e.OpClass, "."), noOpClass), Value: cmp.Or(e.Expr, columnNamed(s.Rel, e.Name).Value)}
		if e.Collation != nil {
			key.Value = &ast.CollateExpr{X: key.Value, Collation: e.Collation}
		}
		keys.Targets = append(keys.Targets, key)
	}
	columns := []ast.ResTarget{ruleColumn("conflict", len(infer.Elems), keys)}
	if !c.DoUpdate {
		return columns
	}
	excluded := *s.Rel
	excluded.Alias = &ast.Alias{Name: "excluded"}
	return append(columns, ruleColumn("upsert", len(c.Set), &ast.SelectStmt{
		Targets: a.setAsColumns(s.Rel, c.Set, checked), From: []ast.TableExpr{s.Rel, &excluded}, Where: c.Where,
	}))
}

// readsRuleRows tells whether a part of an action names old or new.
func readsRuleRows[Part any](part Part) (reads bool) {
	deparse.VisitNodes(part, func(n any) bool {
		ref, ok := n.(*ast.ColumnRef)
		reads = reads || ok && len(ref.Names) > 0 && (ref.Names[0] == "old" || ref.Names[0] == "new")
		return !reads
	})
	return reads
}

func isDefault(e ast.Expr) bool {
	_, is := e.(*ast.SetToDefault)
	return is
}

func columnNamed(of *ast.RangeVar, name string) ast.ResTarget {
	return ast.ResTarget{Value: &ast.ColumnRef{Names: []string{cmp.Or(of.Alias, &ast.Alias{Name: of.Name}).Name, name}}}
}

// asColumn gives a literal the type of the column that it is for.
func (a *Analyzer) asColumn(e ast.Expr, oid types.OID) ast.Expr {
	if k, ok := e.(*ast.Const); ok && (k.Kind == ast.ConstString || k.Kind == ast.ConstNull) {
		return &ast.TypeCast{X: e, Type: a.names.NameOfType(oid, -1)}
	}
	return e
}

func (a *Analyzer) insertAsColumns(s *ast.InsertStmt, checked modification) []ast.ResTarget {
	a.notInRule(s.With != nil || s.Override != ast.OverrideNone, "this form of INSERT")
	source := *cmp.Or(s.Query, &ast.SelectStmt{})
	a.notInRule(source.Op != ast.SetOpNone || source.With != nil || source.Values != nil && !plainValues(&source), "this query of INSERT")
	var columns []ruleTarget
	for _, t := range s.Columns {
		columns = append(columns, a.ruleTarget(s.Rel, t, checked))
	}
	if columns == nil {
		for _, c := range checked.named().LiveColumns()[:len(checked.Insert.Given)] {
			columns = append(columns, ruleTarget{columnNamed(s.Rel, c.Name), c.Type})
		}
	}
	source.Targets, source.Values = slices.Clone(source.Targets), slices.Clone(source.Values)
	for i := 0; len(source.Targets) == len(columns) && i < len(columns); i++ {
		source.Targets[i].Value = a.asColumn(source.Targets[i].Value, columns[i].oid)
	}
	for n, row := range source.Values {
		a.notInRule(slices.ContainsFunc(row, isDefault) && (len(source.Values) > 1 || len(row) != len(columns)), "this use of DEFAULT")
		if len(row) != len(columns) { // new.*
			continue
		}
		row = slices.Clone(row)
		for i := len(row) - 1; i >= 0; i-- {
			if row[i] = a.asColumn(row[i], columns[i].oid); isDefault(row[i]) {
				row, columns = slices.Delete(row, i, i+1), slices.Delete(columns, i, i+1)
			}
		}
		if source.Values[n] = row; len(row) == 0 {
			source.Values = nil
		}
	}
	target := &ast.SelectStmt{From: []ast.TableExpr{s.Rel}}
	for _, c := range columns {
		target.Targets = append(target.Targets, c.read)
	}
	target.Targets = append(target.Targets, s.Returning...)
	return append([]ast.ResTarget{ruleColumn("insert", len(columns), target), ruleColumn("source", 0, &source)}, a.conflictAsColumns(s, checked)...)
}

func (a *Analyzer) ruleColumns(rule *catalog.Relation) []ast.ResTarget {
	stmts, err := parse.Parse(rule.View.SQL)
	a.names.Check(-1, err)
	return stmts[0].Stmt.(*ast.SelectStmt).Targets
}

// insertsQuery tells whether an action of a rule is INSERT … SELECT.
func (a *Analyzer) insertsQuery(rule *catalog.Relation) bool {
	return slices.ContainsFunc(a.ruleColumns(rule), func(t ast.ResTarget) bool {
		return t.Name == "source 0" && t.Value.(*ast.SubLink).Query.Targets != nil
	})
}

// ruleParts returns the condition of a rule, or nil, and its actions. These read the relation eventRows, too.
func (a *Analyzer) ruleParts(rule *catalog.Relation) (condition ast.Expr, actions []ast.Stmt) {
	rows := &ast.RangeVar{At: ast.NoPos, Name: eventRows}
	for _, t := range a.ruleColumns(rule) {
		verb, count, _ := strings.Cut(t.Name, " ")
		if verb == "condition" {
			condition = t.Value
			continue
		}
		n, _ := strconv.Atoi(count)
		sel := t.Value.(*ast.SubLink).Query
		set := func() (list []ast.ResTarget) {
			for i := range n {
				to, value := assignedBy(sel.Targets[2*i].Value), sel.Targets[2*i+1]
				if to.Value = value.Value; value.Name == deparse.RuleDefault {
					to.Value = &ast.SetToDefault{}
				}
				list = append(list, to)
			}
			return list
		}
		for _, item := range sel.From {
			if sub, ok := item.(*ast.RangeSubselect); ok && readsRuleRows(sub) { // they become an item before it
				sub.Lateral = true
			}
		}
		switch verb {
		case "conflict":
			c := &ast.OnConflict{}
			if n > 0 {
				c.Infer = &ast.InferClause{Where: sel.Where}
			}
			for _, key := range sel.Targets {
				if collated, ok := key.Value.(*ast.CollateExpr); ok {
					key.Value = collated.X
				}
				c.Infer.Elems = append(c.Infer.Elems, ast.IndexElem{Expr: key.Value})
			}
			actions[len(actions)-1].(*ast.InsertStmt).OnConflict = c
		case "upsert":
			c := actions[len(actions)-1].(*ast.InsertStmt).OnConflict
			c.DoUpdate, c.Set, c.Where = true, set(), sel.Where
		case "insert":
			s := &ast.InsertStmt{Rel: sel.From[0].(*ast.RangeVar), ReturningClause: ast.ReturningClause{Returning: sel.Targets[n:]}}
			for i := range n {
				s.Columns = append(s.Columns, assignedBy(sel.Targets[i].Value))
			}
			actions = append(actions, s)
		case "source":
			actions[len(actions)-1].(*ast.InsertStmt).Query = overRows(sel, rows)
		case "update":
			s := &ast.UpdateStmt{Rel: sel.From[0].(*ast.RangeVar), From: append([]ast.TableExpr{rows}, sel.From[1:]...), Where: sel.Where, ReturningClause: ast.ReturningClause{Returning: sel.Targets[2*n:]}}
			s.Set = set()
			actions = append(actions, s)
		case "delete":
			actions = append(actions, &ast.DeleteStmt{Rel: sel.From[0].(*ast.RangeVar), Using: append([]ast.TableExpr{rows}, sel.From[1:]...), Where: sel.Where, ReturningClause: ast.ReturningClause{Returning: sel.Targets}})
		case "notify": // once, also without rows
			actions = append(actions, sel)
		default:
			actions = append(actions, overRows(sel, rows))
		}
	}
	return condition, actions
}

// overRows returns a query, or VALUES, for each of some rows.
func overRows(sel *ast.SelectStmt, rows *ast.RangeVar) (all *ast.SelectStmt) {
	if sel.Values == nil {
		sel.From = append([]ast.TableExpr{rows}, sel.From...)
		return sel
	}
	for _, row := range sel.Values {
		one := &ast.SelectStmt{From: []ast.TableExpr{rows}}
		for _, e := range row {
			one.Targets = append(one.Targets, ast.ResTarget{Value: e})
		}
		if all != nil {
			one = &ast.SelectStmt{Op: ast.Union, All: true, Left: all, Right: one}
		}
		all = one
	}
	return all
}

// AsQuery analyzes a statement of a function's body as the query that a rule would have of it.
func (a *Analyzer) AsQuery(s ast.Stmt) *tree.Query {
	if sel, ok := s.(*ast.SelectStmt); ok {
		return a.Query(&Scope{}, &ast.SelectStmt{Targets: []ast.ResTarget{ruleColumn("select", 0, sel)}})
	}
	return a.Query(&Scope{}, &ast.SelectStmt{Targets: a.actionColumns(s, a.Modifier().modification(s))})
}
