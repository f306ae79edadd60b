package ddl

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// Expressions that only the client's node computes
//
// COMMIT, the backfill and the checker compute the keys of indexes without a session. So an index that calls a function which needs one is over hidden
// columns, which the writes to its table fill (catalog.HiddenColumn).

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

// indexOnClient tells whether a new index has to be a computed one.
func (d *Planner) indexOnClient(r *catalog.Relation, i *catalog.Index) bool {
	defer d.analyzer.UsePathFor(r)()
	return OnClient(d.analyzer, r, i.Where) || slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return OnClient(d.analyzer, r, key.Expr) })
}

// hideKeys makes an index a computed one, since one of its functions will need a session. The rows get their keys from the function's old body,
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
