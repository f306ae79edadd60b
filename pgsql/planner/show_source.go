package planner

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/tree"
)

// This file notes for EXPLAIN, while a statement is bound, where its expressions and its slots come from.

// source is how an expression was written: a node of the tree, and what its operands were bound to. An operand that is nil
// stays as the node has it.
type source struct {
	x        tree.Expr
	operands []*expr.Expr
}

// label is a table, a function or another source of rows, as far as EXPLAIN names it.
type label struct {
	// entry is what the columns that are printed belong to. Its alias becomes unique when the plan is whole.
	entry *tree.Entry
	// depth counts the queries around it, and number the labels before it. They decide which of two with one name keeps that.
	depth, number int
}

// withSource returns a copy of y that is printed as x over some operands.
func (p *planner) withSource(y *expr.Expr, x tree.Expr, operands ...*expr.Expr) *expr.Expr {
	p.showing.sources = append(p.showing.sources, source{x, operands})
	marked := *y
	marked.Source = int32(len(p.showing.sources))
	return &marked
}

// boundOperands returns what the operands of a node were last bound to.
func (p *planner) boundOperands(x tree.Expr) (operands []*expr.Expr) {
	for i := 0; x.Operand(i) != nil; i++ {
		operands = append(operands, p.showing.bound[*x.Operand(i)])
	}
	return operands
}

// noteSource notes that x has been bound to y. It returns what is to be used in the place of y.
func (p *planner) noteSource(x tree.Expr, y *expr.Expr) *expr.Expr {
	if t, _ := x.(*tree.Template); p.showing == nil || y.Kind == expr.Const && (t == nil || !t.Clause) {
		return y
	}
	switch x := x.(type) {
	case *tree.Var, *tree.Param, *tree.Argument, *tree.CaseTest, *tree.SubVar, *tree.SubLink, *tree.Let:
		return y
	case *tree.Aggregate, *tree.WindowCall:
		if p.showing.values[y.Slot] == nil {
			p.showing.values[y.Slot] = p.withSource(y, x, p.boundOperands(x)...)
		}
		return y
	case *tree.Bool:
		if x.Kind == tree.Not {
			return p.noteNegation(p.showing.bound[x.Args[0]], y)
		}
		return y
	case *tree.Template:
		if x.Words == nil && !x.Element {
			return y
		}
	case *tree.Call:
		if x.Body != nil && !y.Costly() && y.Kind != expr.Let && y.Kind != expr.Case { // its body says as much
			return y
		}
	}
	return p.withSource(y, x, p.boundOperands(x)...)
}

// noteNegation is noteSource for y, which is expr.Negated of x.
func (p *planner) noteNegation(x, y *expr.Expr) *expr.Expr {
	if y.Kind == expr.Const {
		return y
	}
	if (x.Kind == expr.And || x.Kind == expr.Or) && len(x.Args) == len(y.Args) && y.Kind == expr.And+expr.Or-x.Kind {
		args := make([]*expr.Expr, len(y.Args))
		for i := range args {
			args[i] = p.noteNegation(x.Args[i], y.Args[i])
		}
		y = expr.Node(y.Kind, y.Type, args...)
	}
	return p.withSource(y, &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Not, Args: make([]tree.Expr, 1)}, x)
}

// noteValues notes what some slots are computed as.
func (p *planner) noteValues(slots []expr.Slot, values []*expr.Expr) {
	for i := 0; p.showing != nil && i < len(slots); i++ {
		p.showing.values[slots[i]] = values[i]
	}
}

// noteOperand notes the columns of an operand of a set operation. Those of the first stand for the slots that all operands set.
func (p *planner) noteOperand(slots []expr.Slot, columns []*expr.Expr) {
	if p.noteEntries(1); p.showing != nil && len(slots) > 0 && p.showing.values[slots[0]] == nil {
		p.noteValues(slots[:min(len(slots), len(columns))], columns)
	}
}

// keepingValues returns a function that has some slots stand again for what they do now. So the columns of a set operation are
// shown as those of its first operand.
func (p *planner) keepingValues(slots expr.Slots) (restore func()) {
	if p.showing == nil {
		return func() {}
	}
	list := slots.List()
	values := make([]*expr.Expr, len(list))
	for i, slot := range list {
		values[i] = p.showing.values[slot]
	}
	return func() { p.noteValues(list, values) }
}

// noteEntries counts more items of FROM.
func (p *planner) noteEntries(count int) {
	if p.showing != nil {
		p.showing.entries += count
	}
}

// newLabel returns the label of an entry that has been bound, or nil if the plan is not explained. alias is "" for that of the entry.
func (p *planner) newLabel(r *tree.Entry, alias string) *label {
	if p.showing == nil || r == nil {
		return nil
	}
	if r.Kind == tree.RelationEntry && !r.Aliased {
		alias = r.Relation.Name
	}
	l := &label{entry: &tree.Entry{Alias: cmp.Or(alias, r.Alias), Columns: slices.Clone(r.Columns)}, depth: len(p.levels), number: len(p.showing.columns)}
	p.labelColumns(l, r)
	return l
}

// labelColumns has the slots that the columns of an entry are bound to shown as columns of a label, which may be nil.
func (p *planner) labelColumns(l *label, r *tree.Entry) {
	if l == nil {
		return
	}
	b := p.entries[r]
	for i, x := range b.columns[:min(len(b.columns), len(r.Columns), len(l.entry.Columns))] {
		if x == nil && b.make != nil {
			x = b.make(i)
		}
		c := &l.entry.Columns[i]
		if c.Hidden && c.Name == "" {
			c.Name = map[string]string{storage.RowID: "ctid", tree.TableOIDColumn: "tableoid", catalog.VersionColumn: "xmin"}[c.Physical]
		}
		c.Name = cmp.Or(c.Name, "column"+strconv.Itoa(i+1))
		if x != nil && x.Kind == expr.Column {
			p.showing.columns[x.Slot] = &tree.Var{Base: tree.Typed(c.OID, c.Typmod, -1), Entry: l.entry, Col: i}
		}
	}
}

// noteSetCall notes how the call of a function in FROM or in a select list was written. Its slots are shown as that call unless
// they get a label.
func (p *planner) noteSetCall(x tree.Expr, c *setCall) {
	if p.showing == nil {
		return
	}
	if call, ok := x.(*tree.Call); ok {
		c.fn = call.Fn
	}
	if c.routine == nil {
		c.written = c.args[0]
	} else {
		c.written = p.withSource(expr.ColumnAt(expr.Discard, x.Type()), x, p.boundOperands(x)...)
	}
	for _, slot := range c.slots {
		p.showing.values[slot] = c.written
	}
}
