package planner

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

func (p *planner) bindFrom(items []tree.FromItem) (rows relation) {
	if len(items) == 0 {
		return &oneRow{}
	}
	rows = p.bindItem(items[0], false)
	for _, item := range items[1:] {
		rows = newJoin(exec.InnerJoin, rows, p.bindItem(item, false), nil)
	}
	return rows
}

// bindItem binds a node of the join tree. nullable tells that an outer join may fill its columns with NULLs.
func (p *planner) bindItem(item tree.FromItem, nullable bool) relation {
	j, ok := item.(*tree.Join)
	if !ok {
		return p.bindLeaf(item.(*tree.FromEntry).Entry, nullable)
	}
	kind := joinKinds[j.Kind]
	left := p.bindItem(j.Left, nullable || kind == exec.RightJoin || kind == exec.FullJoin)
	right := p.bindItem(j.Right, nullable || kind == exec.LeftJoin || kind == exec.FullJoin)
	if kind == exec.InnerJoin {
		return p.bindWhere(crossed(left, right), j.On)
	}
	if kind != exec.LeftJoin {
		p.nullable = p.nullable.Union(left.props().outputs)
	}
	if kind != exec.RightJoin {
		p.nullable = p.nullable.Union(right.props().outputs)
	}
	return newJoin(kind, left, right, p.bindCondition(j.On))
}

// crossed pairs each row of one relation with each of another. One row of constants on the right needs no join.
func crossed(left, right relation) relation {
	_, joins := left.(*join) // the search for an order of joins does not look into a project
	if r, ok := right.(*project); ok && !joins && isConstantRow(r) {
		return newProject(left, r.slots, r.values)
	}
	return newJoin(exec.InnerJoin, left, right, nil)
}

// isConstantRow tells whether a relation is one row, which has nothing but constants.
func isConstantRow(rows relation) bool {
	if r, ok := rows.(*project); ok && !slices.ContainsFunc(r.values, func(x *expr.Expr) bool { return x.Kind != expr.Const }) {
		rows = r.input
	}
	_, one := rows.(*oneRow)
	return one
}

func (p *planner) bindLeaf(r *tree.Entry, nullable bool) (rows relation) {
	p.noteEntries(1 + len(r.Family))
	switch {
	case r.Kind == tree.RelationEntry && r.Relation.Kind == catalog.KindSequence:
		rows = p.bindSequence(r)
	case r.Kind == tree.RelationEntry:
		rows = p.bindTableLeaf(r, nullable)
	case r.Kind == tree.FunctionEntry || r.Kind == tree.KeptEntry:
		rows = p.bindFunctions(r)
	case r.Kind == tree.CTEEntry && p.ctes[r.CTE] != nil:
		rows = p.bindCTEScan(r)
	default:
		rows = p.bindSubquery(r, nullable)
	}
	if r.Hides() {
		rows = p.bindWhere(rows, r.Filter)
		return &barrier{above(rows), rows}
	}
	return rows
}

// bindSubquery binds a view, a sub-query, or a query of WITH that stands in the place of its reference.
func (p *planner) bindSubquery(r *tree.Entry, nullable bool) relation {
	first := p.compiler.NewSlots(0)
	rows, columns := p.bindQuery(r.Source())
	for i, c := range r.Columns {
		if i >= len(columns) {
			columns = append(columns, integer(1))
		} else if c.Presence {
			columns[i] = integer(1)
		}
	}
	if f, is := rows.(*functions); is && r.JSONTable != nil && p.showing != nil {
		p.noteJSONTable(r, f, columns)
	}
	outputs := rows.props().outputs
	rows, columns = p.projecting(rows, columns, func(_ int, x *expr.Expr) bool {
		return nullable && !expr.NullWith(x, outputs) || x.Size() > inlinedSizeMax || x.Costly() && isOneRow(rows)
	})
	p.bindEntry(r, &binding{columns: columns})
	p.noteSubquery(r, first, columns)
	return rows
}

func (p *planner) bindCTEScan(r *tree.Entry) relation {
	of := p.ctes[r.CTE]
	slots, columns := p.columnsOf(r)
	scan := &cteScan{of: of, slots: slots[:min(len(slots), len(of.slots))]}
	scan.sets(scan.slots...)
	scan.outer = expr.SlotsOf(of.version)
	for i := len(scan.slots); i < len(columns); i++ { // tree.Presence
		columns[i] = integer(1)
	}
	rows, columns := p.inSlots(scan, columns)
	p.bindEntry(r, &binding{columns: columns})
	scan.label = p.newLabel(r, "")
	return rows
}

// bindSequence binds SELECT … FROM a sequence.
func (p *planner) bindSequence(r *tree.Entry) relation {
	columns := make([]*expr.Expr, len(r.Columns))
	for i, c := range r.Columns {
		if columns[i] = integer(0).As(c.OID); c.Physical != "log_cnt" && !c.Presence {
			args := []*expr.Expr{integer(int64(r.Relation.OID)), integer(int64(slices.Index([]string{"last_value", "is_called"}, c.Physical)))}
			columns[i] = p.catalogCall(expr.SequenceField, expr.Template{Args: args, Result: c.OID})
		}
	}
	rows, columns := p.inSlots(&oneRow{}, columns)
	p.bindEntry(r, &binding{columns: columns})
	p.newLabel(r, "")
	return rows
}

func (p *planner) bindTable(r *tree.Entry) (rows relation) {
	e := &tableEntry{Entry: r, first: p.compiler.NewSlots(len(r.Columns)), sampled: r.Relation}
	slots := make([]expr.Slot, len(r.Columns))
	for i, c := range r.Columns {
		switch slots[i] = e.first + expr.Slot(i); {
		case c.Hidden && c.Physical == storage.RowID && e.rowid != expr.Discard:
			slots[i] = e.rowid
		case c.Hidden && c.Physical == storage.RowID:
			e.rowid = slots[i]
		case c.IsTableOID():
			e.tableOID = slots[i]
		}
	}
	if e.rowid == expr.Discard && (r.Sample != nil || p.firstLong(r.Relation) != 0) {
		e.Entry = new(*r)
		e.Columns = append(slices.Clip(r.Columns), tree.Column{OID: types.Int8OID, Physical: storage.RowID, Hidden: true})
		e.rowid = p.newSlot()
		slots = append(slots, e.rowid)
	}
	e.binding = &binding{table: e, columns: make([]*expr.Expr, len(slots)), make: func(i int) *expr.Expr { return expr.ColumnAt(slots[i], r.Columns[i].OID) }}
	p.tables = append(p.tables, e)
	p.bindEntry(r, e.binding)
	e.label = p.newLabel(r, "")
	if all := expr.SlotsOf(slots...); r.Family == nil {
		rows = p.bindMember(e, r.Relation, all)
	} else {
		rows = p.bindFamily(e, all)
	}
	if r.Sample == nil {
		return rows
	} else if r.CountsRows {
		return p.drawnRows(rows, p.bind(r.Sample[0]), p.bind(r.Sample[1]))
	}
	arguments, columns := p.inSlots(&oneRow{}, p.bindAll(r.Sample))
	drawn := call("pg_sample", types.BoolOID, expr.ColumnAt(e.rowid, types.Int8OID), columns[0], columns[1])
	if p.showing != nil {
		drawn = p.withSource(drawn, words([]string{"TABLESAMPLE " + r.Method + " (", ")"}, nil), columns[0])
	}
	return newJoin(exec.InnerJoin, arguments, rows, []*expr.Expr{drawn})
}

// drawnRows returns so many of some rows: those for which a random lot is least.
func (p *planner) drawnRows(rows relation, count, lot *expr.Expr) relation {
	rows, lots := p.inSlots(rows, []*expr.Expr{lot})
	rows = newSorted(rows, []sortKey{{x: lots[0], order: expr.OrderOf(lot.Type, types.Order{})}})
	r := &limit{properties: above(rows), input: rows, count: call("pg_sample_size", types.Int8OID, count), bound: p.newSlot()}
	r.computes(r.count)
	return r
}

// bindMember returns the rows of one table of an entry, in some slots.
func (p *planner) bindMember(e *tableEntry, table *catalog.Relation, slots expr.Slots) (rows relation) {
	p.inverted = p.inverted || slices.ContainsFunc(table.Indexes, func(i *catalog.Index) bool { return i.Inverted })
	p.query.ReadsCatalogs = p.query.ReadsCatalogs || table.System && !table.OfLargeObjects()
	stored := slots.Without(expr.SlotsOf(e.tableOID))
	rows = &scan{properties: properties{outputs: stored}, tableEntry: e, table: table, tree: &storage.Tree{Name: table.Physical}, oldNulls: p.hasOldNulls(table)}
	if slices.Contains(e.Gone, table.OID) {
		var gone relation = &scan{
			properties: properties{outputs: stored.Without(expr.SlotsOf(e.rowid))}, tableEntry: e, table: table,
			tree: &storage.Tree{Name: catalog.GonePhysical(table.OID)}, gone: true,
		}
		if e.rowid != expr.Discard {
			gone = newProject(gone, []expr.Slot{e.rowid}, []*expr.Expr{integer(catalog.GoneRowID)})
		}
		rows = newAppended(stored, gone, rows) // PostgreSQL has the older version first.
	}
	if e.tableOID != expr.Discard {
		rows = newProject(rows, []expr.Slot{e.tableOID}, []*expr.Expr{integer(int64(table.OID)).As(types.OidOID)})
	}
	return rows
}

// bindFamily returns the rows of a table and its descendants.
func (p *planner) bindFamily(e *tableEntry, slots expr.Slots) relation {
	var inputs []relation
	var children []*child
	partitions, largest := map[uint32]*partition{}, -1.0
	for i, table := range e.Family {
		p.Common.Check()
		node := &partition{table: table, input: -1}
		if table.Key == nil {
			node.input, inputs = len(inputs), append(inputs, p.bindMember(e, table, slots))
		}
		if e.Relation.Key == nil {
			children = append(children, &child{scan: scan{tableEntry: e, table: table}})
		}
		if partitions[table.OID] = node; i > 0 && table.Bound != nil {
			parent := partitions[table.Parents[0]]
			parent.children = append(parent.children, node)
		}
		if t := p.statistics(table); t != nil && len(t.Columns) > 0 && t.Rows > largest {
			e.sampled, largest = table, t.Rows
		}
	}
	rows := newAppended(slots, inputs...)
	if rows.table, rows.children = e, children; e.Relation.Key != nil {
		rows.partitions = &partitioning{entry: e, root: partitions[e.Family[0].OID]}
	}
	return rows
}

// bindStored binds an expression that the catalog has of a scan's table.
func (p *planner) bindStored(s *scan, text string) *expr.Expr {
	x := p.Common.Stored(s.Entry, s.table, text)
	if tree.Contains(x, func(y tree.Expr) bool { v, ok := y.(*tree.Var); return ok && v.Entry != s.Entry }) {
		return nil // it reads a column that only a child has
	}
	p.bindEntry(s.Entry, &binding{columns: slices.Clone(s.columns), make: s.make, table: s.tableEntry, virtual: s.virtual}) // so its columns do not count as used
	return p.bind(x)
}

// bindIfCalled is bindStored for an expression whose functions the statement calls itself, and else returns nil. The client may lack
// the privilege for another function.
func (p *planner) bindIfCalled(s *scan, text string) *expr.Expr {
	if text == "" || slices.ContainsFunc(catalog.UsedFunctions(text), func(oid uint32) bool { return !p.Calls(oid) }) {
		return nil
	}
	return p.bindStored(s, text)
}

// bindFunctions binds the functions of an entry in FROM, or the rows that a parameter has.
func (p *planner) bindFunctions(r *tree.Entry) *functions {
	f, columns := p.newFunctions(r), make([]*expr.Expr, len(r.Columns))
	p.bindEntry(r, &binding{columns: columns})
	given := slices.IndexFunc(r.Columns, func(c tree.Column) bool { return c.Physical == storage.RowID }) // the others are the ordinality
	if given < 0 {
		given = len(columns)
	}
	for call, next := 0, 0; call == 0 || r.Kind != tree.KeptEntry && call < len(r.Function.Calls); call++ {
		next = p.addCall(f, r, call, next, given)
	}
	for i, x := range columns {
		if x == nil {
			columns[i] = expr.ColumnAt(f.ordinality, r.Columns[i].OID)
		}
	}
	f.label = p.newLabel(r, "")
	return f
}

// newFunctions returns functions of an entry, which have no calls yet.
func (p *planner) newFunctions(r *tree.Entry) *functions {
	f := &functions{alias: r.Alias, ordinality: p.newSlot()}
	f.sets(f.ordinality)
	return f
}

// addCall binds a call of an entry as one of f. It gives the entry's columns from one on, and at most up to another. The result
// is the column after its last.
func (p *planner) addCall(f *functions, r *tree.Entry, call, from, to int) int {
	var c setCall
	width := len(r.Columns)
	if r.Kind == tree.KeptEntry {
		c = setCall{name: r.Alias, routine: builtin.SetNamed("row_set"), args: []*expr.Expr{expr.New(expr.Expr{Kind: expr.Param, Number: r.Param})}}
	} else {
		c, width = p.bindSetCall(f, r.Function.Calls[call])
	}
	for i := from; i < min(from+width, to); i++ {
		c.slots = append(c.slots, p.newSlot())
		p.entries[r].columns[i] = expr.ColumnAt(c.slots[i-from], r.Columns[i].OID)
	}
	if r.Kind != tree.KeptEntry {
		p.noteSetCall(r.Function.Calls[call], &c)
	}
	f.computes(c.args...)
	f.sets(c.slots...)
	f.calls = append(f.calls, c)
	return from + len(c.slots)
}

// bindSetCall binds one call of some functions, and returns how many columns it has.
func (p *planner) bindSetCall(f *functions, x tree.Expr) (c setCall, width int) {
	written, ok := tree.SetCall(x)
	if !ok {
		c = setCall{name: f.alias, args: []*expr.Expr{p.bind(x)}}
		if call, ok := x.(*tree.Call); ok {
			c.name = call.Fn.Name
		}
		f.declared = f.declared || c.args[0].Costly()
		return c, 1
	}
	fn := written.Fn
	template := expr.Template{SQL: fn.SQL, Args: p.bindArguments(written, fn, written.Args), Result: written.OID, Variadic: written.Variadic, Complete: p.completion(fn)}
	name, args := template.Invocation()
	if c = (setCall{name: fn.Name, routine: builtin.SetNamed(name), args: args}); c.routine == nil {
		panic("no set-returning function " + name)
	}
	if f.declared = f.declared || fn.Called(); fn.Volatility == 'v' {
		if f.volatile = true; p.body != nil && p.body.counter != expr.Discard {
			f.counter, f.outer = p.body.counter, f.outer.Union(expr.SlotsOf(p.body.counter))
		}
	}
	return c, len(fn.Columns)
}

var joinKinds = map[ast.JoinType]exec.JoinKind{ast.JoinLeft: exec.LeftJoin, ast.JoinRight: exec.RightJoin, ast.JoinFull: exec.FullJoin}
