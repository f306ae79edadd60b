package ddl

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/pure"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// Expressions that only the client's node computes
//
// COMMIT, the backfill and the checker compute the keys of indexes without a session. So an index that calls a function which needs one is over hidden
// columns, which the writes to its table fill (catalog.HiddenColumn). Package pure runs the functions that can do without.

// needsSession tells whether the value of an expression can only be had where a session runs it. The body of
// a function with SECURITY DEFINER stands in the statements of its owner alone, and so does not count as one
// that is taken in.
func needsSession(cat *catalog.Catalog, x tree.Expr) (needs bool) {
	tree.WalkCalls(x, func(f *tree.Call) {
		if f.Body == nil {
			needs = needs || f.Fn.Effects.Has(effect.Calls|effect.AsksSession|effect.AsksLocks)
		} else {
			needs = needs || tree.HasQuery(f.Body) || cat.Function(uint32(f.Fn.OID)).Definer
		}
	})
	return needs || tree.Contains(x, tree.CallsUnseen)
}

// OnClient tells whether an expression of the catalog over the rows of r is none that SQLite can have in a
// constraint or an index. That includes one that asks for settings, which the log does not have with rows.
func OnClient(a *analyze.Analyzer, r *catalog.Relation, text string) (on bool) {
	if text == "" {
		return false
	}
	defer a.Names().Tentatively()()
	a.Names().WithoutUse(func() {
		var x tree.Expr
		a.Settling(func() { x = tree.Expanded(a.CatalogExpr(a.RelationScope(r), text)) })
		on = needsSession(a.Names().Catalog, x) || tree.EffectsOf(x).Has(effect.AsksSettings) || tree.Contains(x, func(y tree.Expr) bool {
			if o, ok := y.(*tree.ArrayOp); ok && o.Array != nil && !o.IsIn() { // it is written as a sub-query
				return true
			}
			cast, ok := y.(*tree.Checked) // and so is this
			return ok && len(cast.Tests) > 0
		})
	})
	return on
}

// Uses returns the columns of r that an expression of the catalog reads.
func Uses(a *analyze.Analyzer, r *catalog.Relation, text string) (nums []int16) {
	defer a.Names().Tentatively()()
	a.Names().WithoutUse(func() { nums = usedColumns(r, a.CatalogExpr(a.RelationScope(r), text)) })
	return nums
}

// indexOnClient is OnClient for the expressions of an index.
func (d *Planner) indexOnClient(r *catalog.Relation, i *catalog.Index) bool {
	defer d.analyzer.UsePathFor(r)()
	return slices.ContainsFunc(i.Texts(), func(text string) bool { return OnClient(d.analyzer, r, text) })
}

// needsHidden tells whether an index has to be a computed one.
func (d *Planner) needsHidden(r *catalog.Relation, i *catalog.Index) bool {
	mayBePure := !i.OrdersAsTree() && !i.HasShapes()        // hideKeys could not follow a later body in these.
	if setting := d.names.Options.Setting; setting != nil { // The clients have to read a body as package pure does.
		conforming, _ := setting("standard_conforming_strings")
		mayBePure = mayBePure && conforming == "on"
	}
	path := append(slices.Clip(d.names.Options.SearchPath), r.SchemaName, "public")
	defer d.analyzer.UsePathFor(r)()
	defer d.names.Tentatively()()
	return slices.ContainsFunc(i.Texts(), func(text string) (needs bool) {
		if !OnClient(d.analyzer, r, text) {
			return false
		}
		d.names.WithoutUse(func() {
			needs = !mayBePure || !pure.Is(d.names.Catalog, path, tree.Expanded(d.analyzer.CatalogExpr(d.analyzer.RelationScope(r), text)))
		})
		return needs
	})
}

// pureFunctions returns the functions of an index that can do without hidden columns only because these are pure. It returns nil for any
// other index, and if a function is broken.
func (d *Planner) pureFunctions(r *catalog.Relation, i *catalog.Index) []*catalog.Function {
	if called, err := d.bodiesIn(r, i); err == nil && d.indexOnClient(r, i) && !d.needsHidden(r, i) {
		return called
	}
	return nil
}

// computeAlike tells whether two definitions of a function are sure to give the same results, and are called in the same way.
func computeAlike(a, b *catalog.Function) bool {
	return a.Body == b.Body && a.Language == b.Language && a.Strict == b.Strict && a.Definer == b.Definer &&
		slices.Equal(a.Config, b.Config) && slices.Equal(a.ArgNames, b.ArgNames) && slices.Equal(a.Defaults, b.Defaults) && slices.Equal(a.Bindings, b.Bindings)
}

// hideKeys makes an index a computed one, since a function is replaced that it calls, or will have to call. The rows get their keys from the function's old body,
// just as PostgreSQL leaves the entries of the index alone.
func (d *Planner) hideKeys(r *catalog.Relation, i *catalog.Index, f *catalog.Function) {
	if i.BRINTree || i.Shapes {
		d.fail(-1, pgerr.Unsupported("this change of function %s is not supported while index \"%s\" has its body in it", f.Name, i.Name).
			WithHint("Drop the index first, and create it again afterwards."))
	}
	i = d.alter(r.OID).r.IndexByOID(i.OID)
	i.Computed, i.StopsEarly = true, false
}

// Recompute gives all hidden columns of a table new values: their functions may have been replaced.
func (d *Planner) Recompute(table uint32) *Change {
	if d.names.Catalog.RelationByOID(table) == nil {
		return d.Nothing()
	}
	d.analyzer.UseSafePath()
	d.alter(table).reindexes = true
	return d.Finish()
}

// changes tells whether one of some columns gets new values.
func (t *alteration) changes(nums []int16) bool {
	return slices.ContainsFunc(nums, func(num int16) bool { return t.values[num].x != nil && !slices.Contains(t.reshaped, num) })
}

// staleHidden returns the hidden columns that are new, or are made of columns that get new values.
func (t *alteration) staleHidden() []catalog.HiddenColumn {
	old := t.old.HiddenColumns()
	return slices.DeleteFunc(t.r.HiddenColumns(), func(h catalog.HiddenColumn) bool {
		return !t.reindexes && slices.Contains(old, h) && !t.changes(Uses(t.analyzer, t.r, h.Expr))
	})
}

func (t *alteration) addsGenerated(c *catalog.Column) bool {
	return c.Generated != 0 && t.old.ColumnByNum(c.Num) == nil
}
