package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// finish plans what the actions have noted.
func (t *alteration) finish() {
	defer t.widenWholeRows()
	if t.rewrites != 0 && t.r.Key == nil && t.r.Foreign == nil {
		t.showRewrite()
	}
	t.r.SettleRowID()
	t.addColumns()
	rows := t.r.Physical
	if t.again = t.again || len(t.staleHidden()) > 0; t.again {
		rows = Rewritten(t.r)
		t.rewrite()
		t.rebuild()
	} else {
		t.ops = append(t.ops, t.native...)
	}
	for _, test := range slices.Concat(t.testsOfValues(), t.tests, t.testsOfChecks()) {
		t.testRows(t.r, rows, test)
	}
}

// addColumns gives the rows their new columns. Those that are not filled with one value are NULL until the table is rewritten.
func (t *alteration) addColumns() {
	for _, c := range t.r.Columns[len(t.old.Columns):] {
		s := Scan{Kind: NewColumn, Table: t.r, Column: c.Physical, Lasts: true}
		if slices.Contains(t.filled, c.Num) && !t.staysNull(c.Num) {
			s.Query = selecting([]tree.Expr{t.values[c.Num].x}, nil)
		}
		t.work.Scans = append(t.work.Scans, s)
	}
}

// staysNull tells whether a column is new, and NULL in all rows.
func (t *alteration) staysNull(num int16) bool {
	k, constant := t.values[num].x.(*tree.Const)
	return constant && k.Val.IsNull() && slices.Contains(t.filled, num)
}

// rewrite plans the new rows. Generated columns are made of the new values of the others, and hidden columns of all. So each of these
// three kinds has a pass of its own.
func (t *alteration) rewrite() {
	plain, generated, hidden := map[string]rowValue{}, map[string]rowValue{}, map[string]rowValue{}
	for _, c := range t.r.LiveColumns() {
		switch v := t.values[c.Num]; {
		case v.x == nil || slices.Contains(t.filled, c.Num):
		case t.addsGenerated(c):
			generated[c.Physical] = v
		default:
			plain[c.Physical] = v
		}
	}
	for _, h := range t.staleHidden() {
		hidden[h.Physical] = t.storedValue(t.r, h.Expr)
	}
	from, name := t.old, t.old.Physical
	pass := func(s Scan, values map[string]rowValue) {
		t.rewritePass(s, t.rowsOf(from, name), values)
		from, name = t.r, Rewritten(t.r)
	}
	if len(plain) > 0 || len(generated)+len(hidden) == 0 {
		pass(Scan{Final: len(generated)+len(hidden) == 0}, plain)
	}
	if from = t.r; len(generated) > 0 {
		pass(Scan{Final: len(hidden) == 0}, generated)
	}
	if len(hidden) > 0 {
		pass(Scan{Final: true, Role: t.r.Owner}, hidden) // PostgreSQL builds an index as the owner of its table.
	}
}

// rewritePass completes a Scan in which some fields get new values, and the others keep theirs.
func (t *alteration) rewritePass(s Scan, q rowQuery, values map[string]rowValue) {
	var kinds []types.OID
	for _, c := range t.r.LiveColumns() {
		s.Fields, kinds = append(s.Fields, c.Physical), append(kinds, c.Type)
	}
	for _, h := range t.r.HiddenColumns() {
		if s.Final || slices.Contains(t.old.HiddenColumns(), h) {
			s.Fields, kinds = append(s.Fields, h.Physical), append(kinds, h.Type)
		}
	}
	if t.keepsVersions() {
		s.Fields, kinds = append(s.Fields, catalog.VersionColumn), append(kinds, types.XidOID)
	}
	q.Targets = make([]tree.Target, 1+len(s.Fields))
	for i, field := range s.Fields {
		if v := values[field]; v.x != nil {
			q.Targets[1+i].X = q.value(v)
		}
	}
	for i, field := range s.Fields {
		if values[field].x == nil {
			q.Targets[1+i].X = tree.HiddenVar(q.rows, field, kinds[i])
		}
	}
	q.Targets[0].X = tree.Presence(q.rows, -1)
	if key := t.r.RowIDPrimaryKey(); key != nil {
		s.Violation = t.nullsError(key)
	}
	s.Kind, s.Table, s.Query = Rewrite, t.r, q.Query
	t.addScan(s)
}

// keepsVersions tells whether a rewrite leaves each row its values and its place, and so its xmin. An older snapshot takes two rows with the same
// place and xmin for the same row.
func (t *alteration) keepsVersions() bool {
	return t.old.Versioned && t.rewrites == 0 && len(t.values) == 0 && (t.r.RowID == t.old.RowID || t.r.RowID == catalog.RowIDColumn)
}

// testsOfValues returns what the columns with new values have to meet: their domains, and then NOT NULL.
func (t *alteration) testsOfValues() (tests []rowTest) {
	var notNull []rowTest
	for _, c := range t.r.LiveColumns() {
		old := t.old.ColumnByNum(c.Num)
		if !t.changes([]int16{c.Num}) || old != nil && old.Domain == c.Domain && !t.again {
			continue
		}
		if c.Domain != 0 {
			value, all := t.analyzer.DomainTests(t.names.Catalog.Domain(c.Domain), c.Physical)
			for _, test := range all {
				tests = append(tests, rowTest{rowValue: rowValue{value, test.Condition}, violation: test.Error, uniform: slices.Contains(t.filled, c.Num)})
			}
		}
		if old != nil && old.NotNull && c.NotNull && t.again {
			notNull = append(notNull, t.notNullTest(c))
		}
	}
	return append(tests, notNull...)
}

// testsOfChecks returns the checks that are not new, but whose columns get new values.
func (t *alteration) testsOfChecks() (tests []rowTest) {
	for _, k := range t.r.Enforced() {
		if old := t.old.ConstraintByOID(k.OID); t.again && k.Kind == catalog.Check && old != nil && old.Validated && t.changes(k.Columns) {
			tests = append(tests, rowTest{rowValue: t.storedValue(t.r, k.Expr), violation: ErrCheckViolated(t.r, k)})
		}
	}
	return tests
}

// showRewrite leaves in the system catalogs what tools know a rewrite by: the table and its indexes have another relfilenode, and
// no column has a missing value. Like reltuples, relfilenode is in the rows of pg_class alone.
func (t *alteration) showRewrite() {
	renumber := opOf(catalog.UpdateRows("pg_class", []string{"relfilenode"}, []string{"oid"}))
	add := func(oid uint32) {
		renumber.Params = append(renumber.Params, types.IntValue(int64(t.Edit.NewOID())), types.IntValue(int64(oid)))
	}
	add(t.r.OID)
	for _, i := range t.r.Indexes {
		add(i.OID)
	}
	if !t.r.IsLocal() {
		t.add(renumber)
	}
	t.refiled = append(t.refiled, t.r.OID)
	for _, c := range t.r.Columns {
		if c.Missing != "" && t.rewrites&rewritesDefault != 0 {
			c.Missing = catalog.MissingUnknown
		}
	}
}

// widenWholeRows gives the new columns to the checks of the whole row. That comes last, because the statement itself
// still sees the old type of the table's rows. A family shares its checks, which keep their columns.
func (t *alteration) widenWholeRows() {
	if len(t.r.Columns) == len(t.old.Columns) || t.r.Parents != nil || t.r.HasSubclass {
		return
	}
	var names []string
	for _, c := range t.r.LiveColumns() {
		names = append(names, catalog.QuoteIdent(c.Name))
	}
	for _, k := range t.r.Constraints {
		k.Expr = catalog.ReplaceWholeRows(k.Expr, func(string) string { return catalog.WholeRow + strings.Join(names, ", ") + ")" })
	}
}

// rebuild has the log make the table anew: a table without constraints, the rows, the definition, and the indexes.
func (t *alteration) rebuild() {
	t.r.Versioned = true
	name, bare := Rewritten(t.r), lenient(t.r)
	bare.Constraints = nil
	t.add(Op{SQL: t.tableSQL(bare, name)})
	t.add(t.copyOp(name))
	t.dropTables(t.old.StoredTables())
	t.add(t.defineOp(t.r, name))
	for _, i := range t.r.Indexes {
		if i.Physical == "" {
			continue
		} else if t.unattended && !descriptor.IsPlain(t.names.Catalog, i) {
			t.fail(-1, pgerr.Unsupported("dropping a temporary table is not supported here, because index \"%s\" would have to be built again", i.Name).
				WithHint("Use DROP TABLE with CASCADE."))
		}
		op, old := t.indexOp(t.r, i), t.old.IndexByOID(i.OID)
		op.Proven = old != nil && !old.Unbuilt && !i.Computed &&
			!slices.ContainsFunc(t.r.Columns, func(c *catalog.Column) bool { return t.values[c.Num].x != nil && t.indexUses(i, c.Num) })
		t.add(op)
	}
}

// onlyValid returns a copy of a table without the constraints that are NOT VALID, which its rows may violate.
func onlyValid(r *catalog.Relation) *catalog.Relation {
	valid := *r
	valid.Constraints = slices.DeleteFunc(slices.Clone(r.Constraints), func(k *catalog.Constraint) bool { return !k.Validated })
	valid.NotNulls = nil
	return &valid
}

// copyOp stores the new rows: their rowids, unless a field has these, and all fields. The sweep of a session's temporary objects has no
// client that could read the rows, and computes nothing but the removal of a field. So there the log copies them.
func (t *alteration) copyOp(name string) Op {
	into := descriptor.NewTable(t.r).Names
	from := slices.Clone(into)
	for i, c := range t.r.LiveColumns() {
		if v := t.values[c.Num]; v.x != nil && t.unattended {
			from[i] = reshapingSQL(v.x, c.Physical)
		}
	}
	from[len(from)-1] = builtin.NewVersion + "()"
	if t.r.RowID == catalog.RowIDColumn {
		into, from = slices.Insert(into, 0, catalog.RowIDColumn), slices.Insert(from, 0, t.old.RowID)
	}
	insert := "INSERT INTO " + name + " (" + strings.Join(into, ", ") + ") "
	if t.unattended {
		return Op{Step: CopyRows, SQL: insert + "SELECT " + strings.Join(from, ", ") + " FROM " + t.old.Physical, Verb: VerbFirst, Builds: t.r.Physical}
	}
	return Op{Step: StoreRows, SQL: insert + "VALUES (?" + strings.Repeat(", ?", len(into)-1) + ")", Table: name, Verb: VerbFirst}
}
