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
func OnClient(a *analyze.Analyzer, r *catalog.Relation, text string) bool {
	return text != "" && onClient(a.Names().Catalog, expanded(a, r, text))
}

// expanded analyzes such an expression, without making the statement depend on what it names.
func expanded(a *analyze.Analyzer, r *catalog.Relation, text string) (x tree.Expr) {
	defer a.Names().Tentatively()()
	a.Names().WithoutUse(func() {
		a.Settling(func() { x = tree.Expanded(a.CatalogExpr(a.RelationScope(r), text)) })
	})
	return x
}

func onClient(cat *catalog.Catalog, x tree.Expr) bool {
	return needsSession(cat, x) || tree.EffectsOf(x).Has(effect.AsksSettings) || tree.Contains(x, func(y tree.Expr) bool {
		if o, ok := y.(*tree.ArrayOp); ok && o.Array != nil && !o.IsIn() { // it is written as a sub-query
			return true
		}
		cast, ok := y.(*tree.Checked) // and so is this
		return ok && len(cast.Tests) > 0
	})
}

// Uses returns the columns of r that an expression of the catalog reads.
func Uses(a *analyze.Analyzer, r *catalog.Relation, text string) (nums []int16) {
	defer a.Names().Tentatively()()
	a.Names().WithoutUse(func() { nums = usedColumns(r, a.CatalogExpr(a.RelationScope(r), text)) })
	return nums
}

// keySource says what it takes to compute the keys of an index.
type keySource uint8

const (
	byFormulas      keySource = iota // All bodies are inlined.
	byPureFunctions                  // Package pure runs the others.
	bySession                        // The index has to be a computed one.
)

func (d *Planner) keySourceOf(r *catalog.Relation, i *catalog.Index) keySource {
	mayBePure := !i.OrdersAsTree() && !i.HasShapes()        // hideKeys could not follow a later body in these.
	if setting := d.names.Options.Setting; setting != nil { // The clients have to read a body as package pure does.
		conforming, _ := setting("standard_conforming_strings")
		mayBePure = mayBePure && conforming == "on"
	}
	path := append(slices.Clip(d.names.Options.SearchPath), r.SchemaName, "public")
	defer d.analyzer.UsePathFor(r)()
	source := byFormulas
	for _, text := range i.Texts() {
		switch x := expanded(d.analyzer, r, text); {
		case !onClient(d.names.Catalog, x):
		case mayBePure && pure.Is(d.names.Catalog, path, x):
			source = byPureFunctions
		default:
			return bySession
		}
	}
	return source
}

// pureFunctions returns the functions of an index that can do without hidden columns only because these are pure. It returns nil for any
// other index, and if a function is broken.
func (d *Planner) pureFunctions(r *catalog.Relation, i *catalog.Index) []*catalog.Function {
	if called, err := d.bodiesIn(r, i); err == nil && d.keySourceOf(r, i) == byPureFunctions {
		return called
	}
	return nil
}

// computeAlike tells whether two definitions of a function are sure to give the same results, and are called in the same way.
func computeAlike(a, b *catalog.Function) bool {
	return sameBody(a, b) && a.Definer == b.Definer && slices.Equal(a.Config, b.Config)
}

// sameBody is computeAlike for two pure functions, on which no SET clause has any effect.
func sameBody(a, b *catalog.Function) bool {
	return a.Body == b.Body && a.Language == b.Language && a.Strict == b.Strict &&
		slices.Equal(a.ArgNames, b.ArgNames) && slices.Equal(a.Defaults, b.Defaults) && slices.Equal(a.Bindings, b.Bindings)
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
