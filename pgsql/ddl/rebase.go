package ddl

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// A change on a newer catalog
//
// DDL is planned once. When others change the schema before its transaction ends, its edit is laid over their catalog (catalog.Edit.Rebase), and
// its operations on tables stay as they are. Two things are derived from other objects, and so have to follow both sides: the texts of
// views have the names of schemas, and indexes have the results of functions.

// Rebase returns the edit and the operations of a change for the planner's catalog. others are the objects that other transactions have changed.
func (d *Planner) Rebase(edit *catalog.Edit, ops []Op, others []uint32) (_ *catalog.Edit, _ []Op, err error) {
	if d.Edit, err = edit.Rebase(d.names.Catalog); err != nil {
		return nil, nil, err
	}
	d.names.Edit = d.Edit
	stores := slices.DeleteFunc(slices.Clone(ops), isCatalogOp)
	var tables []uint32 // These may have got a definition by the operations.
	for _, oid := range edit.Changed() {
		if len(stores) == 0 || edit.OnlyUses(oid) {
			continue
		} else if !fits(stores, edit.Base().Replicated().RelationByOID(oid), d.names.Catalog.RelationByOID(oid)) {
			return nil, nil, catalog.ErrConflict
		}
		tables = append(tables, oid)
	}
	d.followSchemaNames(edit.Catalog())
	if !d.followInlined(edit.Catalog(), tables, others) {
		return nil, nil, catalog.ErrConflict
	}
	ops = slices.Insert(stores, slices.IndexFunc(ops, isCatalogOp), d.catalogOps()...)
	return d.Edit, append(ops, d.ops...), nil
}

func isCatalogOp(op Op) bool { return op.OfEdit }

// fits tells whether operations that were made for one definition of a table are right for another. Others may only have added indexes, and
// only to a table that is not emptied or made anew.
func fits(ops []Op, was, is *catalog.Relation) bool {
	if was == is || was == nil || !was.Stored() {
		return true
	}
	gone := func(i *catalog.Index) bool { return is.IndexByOID(i.OID) == nil }
	replaces := func(op Op) bool {
		return op.Step == DropTables || op.Step == ClearTables
	}
	stored := func(a, b *catalog.Column) bool {
		return a.Physical == b.Physical && a.Type == b.Type && a.Collation == b.Collation
	}
	return slices.EqualFunc(was.Columns, is.Columns, stored) && was.RowID == is.RowID && was.Versioned == is.Versioned &&
		slices.Equal(was.HiddenColumns(), is.HiddenColumns()) && !slices.ContainsFunc(was.Indexes, gone) &&
		(len(was.Indexes) == len(is.Indexes) || !slices.ContainsFunc(ops, replaces))
}

// followSchemaNames has the views of each side use the names that the other side has given to schemas. ran is the catalog that the change had made.
func (d *Planner) followSchemaNames(ran *catalog.Catalog) {
	newer, merged := d.names.Catalog, d.Edit.Draft()
	views := d.Edit.Changed()
	for _, oid := range d.Edit.Changed() {
		for _, view := range newer.ViewsOver(oid) {
			views = append(views, view.OID)
		}
	}
	slices.Sort(views)
	for _, oid := range slices.Compact(views) {
		r, source := merged.RelationByOID(oid), ran
		if r == nil || r.View == nil {
			continue
		} else if theirs := newer.RelationByOID(oid); theirs != nil && theirs.View != nil && theirs.View.SQL == r.View.SQL {
			source = newer
		}
		if text := d.withSchemaNames(r.View, source, merged); text != r.View.SQL {
			d.Edit.Relation(oid).View.SQL = text
		}
	}
}

// withSchemaNames turns the text that a view has in one catalog into that for another, in which schemas may have other names.
func (d *Planner) withSchemaNames(view *catalog.View, from, to *catalog.Catalog) string {
	renamed := map[string]string{}
	for _, dep := range view.Depends {
		if r := from.RelationByOID(dep.Relation); r != nil {
			if s := to.SchemaByOID(r.Schema); s != nil && s.Name != r.SchemaName {
				renamed[r.SchemaName] = s.Name
			}
		}
	}
	if len(renamed) == 0 {
		return view.SQL
	}
	text := d.in(from).withoutSchemasInColumns(view.SQL)
	stmts, err := parse.Parse(text)
	d.names.Check(-1, err)
	var splices []deparse.Splice
	for _, rv := range deparse.QueryRelations(stmts[0].Stmt) {
		if name := renamed[rv.Schema]; name != "" {
			splices = append(splices, deparse.Splice{At: rv.Pos(), End: deparse.NameEnd(text, rv.Pos()), Text: catalog.QualifiedName(name, rv.Name)})
		}
	}
	return deparse.ApplySplices(text, 0, len(text), splices)
}

// followInlined defines the tables of each side anew if they have a function or a domain in them that the other side has changed.
func (d *Planner) followInlined(ran *catalog.Catalog, own, others []uint32) (complete bool) {
	newer, merged := d.names.Catalog, d.Edit.Draft()
	inlined := func(oid uint32) bool { // A new one is in no definition of the other side.
		has := func(c *catalog.Catalog) bool { return c.Function(oid) != nil || c.Domain(types.OID(oid)) != nil }
		return has(ran) && has(newer)
	}
	byOthers, byChange := slices.ContainsFunc(others, inlined), slices.ContainsFunc(d.Edit.Changed(), inlined)
	for _, oid := range own {
		if (byOthers || slices.Contains(others, oid)) && !d.followDefinition(oid, ran, merged) {
			return false
		}
	}
	for _, oid := range others {
		if byChange && !d.followDefinition(oid, newer, merged) {
			return false
		}
	}
	return true
}

// in returns a planner like this one for another catalog.
func (d *Planner) in(cat *catalog.Catalog) *Planner {
	options := d.names.Options
	options.Catalog, options.SkipBodies = cat, true // A quoted body may name what only another search path finds.
	return New(analyze.New("", options, analyze.CatalogText), d.laterBody)
}

// bodiesIn returns those of the declared functions that an index calls or takes in.
func (d *Planner) bodiesIn(r *catalog.Relation, i *catalog.Index) (bodies []*catalog.Function, err error) {
	defer lookup.Recover(&err)
	defer d.analyzer.UsePathFor(r)()
	visit := func(x tree.Expr) bool {
		if call, ok := x.(*tree.Call); ok && d.names.Catalog.Function(uint32(call.Fn.OID)) != nil {
			bodies = append(bodies, d.names.Catalog.Function(uint32(call.Fn.OID)))
		}
		return true
	}
	for _, text := range i.Texts() {
		tree.Walk(d.analyzer.CatalogExpr(d.analyzer.RelationScope(r), text), visit)
	}
	return bodies, nil
}

// followDefinition gives a table and its indexes, which were defined under one catalog, the definitions of another. complete is false
// if one of these indexes has come to call a function that needs a session.
func (d *Planner) followDefinition(table uint32, from, to *catalog.Catalog) (complete bool) {
	old, r := from.RelationByOID(table), to.RelationByOID(table)
	if old == nil || r == nil || !r.Stored() {
		return true
	}
	then, now, before := d.in(from), d.in(to), len(d.ops)
	if was, is := then.defineOp(old, old.Physical), now.defineOp(r, r.Physical); was.SQL != is.SQL || was.Bare != is.Bare {
		d.add(is)
	}
	for _, i := range r.Indexes {
		if old.IndexByOID(i.OID) == nil || !descriptor.Evaluates(i) {
			continue
		}
		was, err := then.bodiesIn(old, old.IndexByOID(i.OID))
		if err != nil { // No DDL could have built the index anew before, either.
			continue
		}
		is, err := now.bodiesIn(r, i)
		if d.names.Check(-1, err); slices.EqualFunc(was, is, computeAlike) {
			continue
		} else if now.keySourceOf(r, i) == bySession {
			return false
		}
		d.ops = append(append(d.ops, d.dropEntriesOps(i)...), now.indexOp(r, i))
	}
	if len(d.ops) > before {
		d.Edit.Relation(table)
	}
	return true
}
