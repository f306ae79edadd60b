package ddl

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// Change is what a statement about the schema does.
type Change struct {
	Catalog   *catalog.Catalog // after it; nil where the schema stays as it is
	Ops       []Op
	Changed   []uint32 // relations and schemas
	Respelled []uint32 // the functions among them that only get other texts for the same meaning
	Rewrites  []catalog.Rewrite
	Refiled   []uint32                  // tables that PostgreSQL would rewrite
	Restarts  []catalog.SequenceRestart // the positions that it gives sequences
	OnCommit  *OnCommit                 // of a temporary table that is created
	Temporary bool                      // nothing but temporary relations changes
	Fill      *Fill                     // puts the rows of a query into a table, after Ops; or nil
	Counts    bool                      // the client is told how many
	Work      Work
	Role      uint32 // that the functions of Fill run as, 0 for the client's

	Placement   catalog.Placement
	Restriction Restriction

	planner *Planner // that has edited the catalog, or nil
}

// Edit returns the edit that has made Catalog, or nil.
func (c *Change) Edit() *catalog.Edit {
	if c.planner == nil {
		return nil
	}
	return c.planner.Edit
}

// Finish ends the change, and that of each table.
func (d *Planner) Finish() *Change {
	retyped := d.reshapeRows()
	for _, t := range d.altered {
		t.finish()
	}
	d.checkRekeyed()
	d.checkVirtualColumns()
	if d.reshapes {
		d.keepViews()
	}
	d.keepRows(retyped)
	if x := d.scripted(); x != nil {
		d.Edit.AdoptNew(x.OID)
	}
	c := &Change{planner: d, Catalog: d.Edit.Catalog(), OnCommit: d.onCommit, Work: d.work, Restarts: d.Edit.Restarts()}
	d.checkNames(c.Catalog, d.Edit.Changed())
	if c.Placement, c.Catalog = d.Edit.Place(d.names.Temporary, d.namesLocal()); c.Placement == catalog.InSession {
		if l := d.names.Catalog.Local(); !d.follows && len(l.Needs()) > 0 { // All local views count as made for this catalog afterwards.
			d.names.CheckLocalViews(l.Relations())
		}
	} else {
		c.Ops = d.catalogOps()
		if c.Rewrites = d.Edit.Rewrites(); d.restricted != nil {
			d.Restrict(d.restricted, d.Edit.DroppedNeeds()...)
		}
		c.Restriction = d.restriction
	}
	c.Ops = append(c.Ops, d.ops...)
	c.Changed, c.Refiled, c.Respelled = d.Edit.Changed(), d.refiled, d.respelled
	d.checkRowTypes(c.Catalog, retyped)
	return c
}

// catalogOps ends the edit, and returns the operations that write its rows.
func (d *Planner) catalogOps() (ops []Op) {
	for _, op := range d.Edit.Operations() {
		ops = append(ops, opOf(op))
		ops[len(ops)-1].OfEdit = true
	}
	return ops
}

// Nothing is the plan of a statement that has nothing to do (IF EXISTS).
func (d *Planner) Nothing() *Change { return &Change{Catalog: d.names.Catalog} }

// CheckChangeable refuses to change a relation of the system.
func (d *Planner) CheckChangeable(r *catalog.Relation) {
	if r.System {
		d.failf(-1, pgerr.InsufficientPrivilege, "permission denied: \"%s\" is a system catalog", r.Name)
	}
	if d.names.IsOthers(r) {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot alter temporary tables of other sessions")
	}
}

// deparse returns the text that the catalog keeps of an expression.
func (d *Planner) deparse(x tree.Expr) string {
	source := d.names.SQL
	if d.names.Views > 0 {
		source = ""
	}
	text, bad := deparse.Expr(x, source)
	if bad != nil {
		d.fail(bad.Position(), pgerr.Unsupported("this expression is not supported in the definition of a table, view or index"))
	}
	return text
}

// usedColumns returns the numbers of r's columns in x, in order.
func usedColumns(r *catalog.Relation, x tree.Expr) []int16 {
	var nums []int16
	tree.Walk(x, func(x tree.Expr) bool {
		if v, ok := x.(*tree.Var); ok && v.Entry.Relation == r && !v.Entry.Columns[v.Col].IsTableOID() {
			nums = append(nums, v.Entry.Columns[v.Col].Num)
		}
		return true
	})
	slices.Sort(nums)
	return slices.Compact(nums)
}

// OnCommit is what happens to a temporary table when the transaction that created
// it commits, and every later one.
type OnCommit struct {
	Relation uint32
	Drop     bool // ON COMMIT DROP; else DELETE ROWS
}

// checkImmutable refuses stable and volatile functions, also those of casts.
func (d *Planner) checkImmutable(x tree.Expr, message, code string) {
	tree.Walk(x, func(x tree.Expr) bool {
		mutable := false
		switch x := x.(type) {
		case *tree.Call:
			if tree.StrictOfNull(x) {
				return false
			}
			mutable = x.Fn.Volatility != 'i'
			if x.Body != nil && (!mutable || !tree.HasQuery(x.Body)) {
				for _, arg := range x.Args {
					d.checkImmutable(arg, message, code)
				}
				if mutable { // as it was declared; its body may be better than that
					d.checkImmutable(x.Body, message, code)
				}
				return false
			}
		case *tree.Template:
			mutable = x.Stable
		case *tree.Cast:
			mutable = x.Run && !typeconv.Immutable(x.X.Type(), x.OID)
		}
		if mutable {
			d.failf(-1, code, "%s", message)
		}
		return true
	})
}

// findColumnRef returns the first column reference directly in e, or nil.
func findColumnRef(e ast.Expr) *ast.ColumnRef {
	var found *ast.ColumnRef
	deparse.VisitNodes(e, func(n any) bool {
		if ref, ok := n.(*ast.ColumnRef); ok && found == nil {
			found = ref
		}
		return found == nil
	})
	return found
}

// copyIndex gives a table an index of another, with the constraint that it backs.
func (d *Planner) copyIndex(r, from *catalog.Relation, i *catalog.Index) *catalog.Index {
	n := *i
	n.Columns, n.Include, n.Parent, n.Invalid, n.Clustered = slices.Clone(i.Columns), r.Renumber(from, i.Include), 0, false, false
	n.Tablespace, n.HasSubclass = d.chooseTablespace(r, "", i.Tablespace), false
	n.Excludes = slices.Clone(i.Excludes)
	for j, key := range n.Columns {
		n.Columns[j].Num = r.Renumber(from, []int16{key.Num})[0]
	}
	if n.Name = d.copyName(r, &n); n.Unbuilt {
		d.resume(r, &n)
	}
	if d.newIndex(r, &n); i.Constraint != 0 {
		k := *from.ConstraintByOID(i.Constraint)
		k.Columns, k.Name, k.Index, k.Parent, k.Heritage = r.Renumber(from, k.Columns), n.Name, n.OID, 0, catalog.Heritage{}
		k.NoInherit = false
		n.Constraint = d.Edit.NewConstraint(r, &k).OID
	}
	return &n
}
