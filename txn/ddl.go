package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/tablewriter"
	"polyreme/txn/writebuffer"
)

// DDL and TRUNCATE
//
// Such a statement is an edit of the catalog, and some work on the rows of tables (ddl.Work). That work is done here, once, under the locks of the
// statement and on the newest rows, whatever the snapshot of the transaction has:
//
//  1. Queries of the executor compute the values of new columns, rewrite tables into the write buffer, and test constraints.
//  2. The new catalog comes into force, with the tables that are new, emptied or rewritten.
//  3. New indexes and foreign keys are validated. The keys of a large index go to the log at once (indexbuild.go).

// definition is such a statement while it runs.
type definition struct {
	*changeset.Statement
	tx     *Transaction
	portal *Portal
}

// logStatement begins what the log has of a statement whose operations it runs.
func (t *Transaction) logStatement(p *Portal) *changeset.Statement {
	st := &changeset.Statement{Plan: p.Plan, Settings: t.settings}
	if p.Plan.Target != 0 {
		st.Tables = []uint32{p.Plan.Target}
	}
	for _, table := range p.Plan.Work.Emptied {
		st.Tables = append(st.Tables, table.OID)
	}
	return st
}

// runDefinition runs DDL or TRUNCATE.
func (t *Transaction) runDefinition(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if p.Plan.Placement == catalog.NeedsLocal { // Its names have got another meaning since replicateFor.
		return result, errSchemaConflict()
	}
	if !p.Plan.IsLocal() {
		if err := t.checkFormat(ctx, p.Plan); err != nil {
			return result, err
		}
		t.dropState() // It would keep all that a long statement sends in the write-ahead log.
	}
	d := &definition{t.logStatement(p), t, p}
	for _, step := range []func(context.Context) error{d.reachRows, d.change, d.buildIndexes, d.checkKeys, d.alterLargeObjects} {
		if err := step(ctx); err != nil {
			return result, err
		}
	}
	if p.Plan.Fill == nil {
		return result, nil
	}
	rows, err := t.fill(ctx, p)
	if p.Plan.Fill.Counts {
		result.Changed = rows
	}
	return result, err
}

// checkFormat refuses DDL that has to wait for the end of an upgrade.
func (t *Transaction) checkFormat(ctx context.Context, p *plans.Plan) error {
	temporaryType := func(oid uint32) bool { // An older leader would drop its schema without it.
		return p.NewCatalog != nil && p.NewCatalog.TypeByOID(types.OID(oid)) != nil && p.NewCatalog.IsTemporary(oid)
	}
	possible := func() bool {
		return t.Format().Has(raftlog.TreeWrites) ||
			!slices.ContainsFunc(p.Ops, func(op plan.Op) bool { return op.Bare }) && !slices.ContainsFunc(p.Changes, temporaryType)
	}
	if possible() {
		return nil
	}
	if err := t.catchUp(ctx); err != nil || possible() {
		return err
	}
	return sqlfsm.ErrUpgrading
}

// reachRows waits until this node has all rows that the statement has to go over.
func (d *definition) reachRows(ctx context.Context) error {
	t := d.tx
	if d.Plan.IsLocal() || !d.Plan.NeedsRows() && d.Plan.Refiled == nil {
		return nil
	}
	index, err := t.acknowledgedIndex(ctx)
	if err != nil {
		return err
	}
	return t.reachIndex(ctx, index)
}

// change runs the scans of the statement, and puts its catalog into force.
func (d *definition) change(ctx context.Context) error {
	t, p := d.tx, d.Plan
	schema, before, run := t.schema(), t.local, &execution{plan: p}
	if p.IsLocal() {
		run.local = before.Define(cmp.Or(p.NewCatalog, p.Catalog).Local(), p.Restarts)
	} else if err := t.takeSequences(ctx, p); err != nil {
		return err
	}
	defer t.running(run)()
	if err := d.scanAll(ctx); err != nil {
		return err
	}
	if err := d.bindTables(); err != nil {
		return err
	}
	t.created = append(slices.Clip(t.created), p.Created()...)
	t.changes.MayWrite(p.MayWrite...)
	switch { // The functions of the scans may have run DDL, or have followed that of others.
	case p.IsLocal():
		next := run.local.Rebased(before, t.local)
		if next == nil {
			return pgerr.New(pgerr.ObjectInUse, "cannot alter a table that a function of the same statement has altered")
		}
		t.local = next
		return nil
	case t.schema() != schema:
		rebased, err := p.Rebase(t.schema(), t.schema().ChangedAfter(t.committedUnder(p.Catalog).Version))
		if err != nil {
			return asSchemaConflict(err)
		}
		d.Plan = rebased
	}
	t.changes.Add(d.Statement)
	return nil
}

func (d *definition) scanAll(ctx context.Context) error {
	t, p := d.tx, d.Plan
	if p.Scans == nil && p.Refiled == nil {
		return nil
	}
	newest, err := t.newestState(ctx)
	if err != nil {
		return err
	}
	defer newest.release()
	for i := range p.Work.Scans {
		s := &p.Work.Scans[i]
		if err := t.host.Scanning(d.portal, s.Role, func() error { return d.scan(ctx, newest, i) }); err != nil {
			return err
		}
		if !s.Lasts {
			d.Conditions = t.appendUnchanged(d.Conditions, s.Table, newest)
		}
	}
	for i := 0; err == nil && i < len(p.Refiled); i++ {
		if !slices.ContainsFunc(d.Rewritten, func(r changeset.Rewritten) bool { return r.Table.Relation.OID == p.Refiled[i] }) {
			err = t.kept.adoptNewestRows(ctx, newest, p.Refiled[i])
		}
	}
	return err
}

// appendUnchanged appends the condition that a table stays as it is in a state, if others know that table.
func (t *Transaction) appendUnchanged(conditions []raftlog.Condition, table *catalog.Relation, in *state) []raftlog.Condition {
	c := raftlog.Condition{Relation: table.OID, Index: in.Index}
	if t.changes.Made[table.OID] || table.IsTemporary() || slices.Contains(conditions, c) {
		return conditions
	}
	return append(conditions, c)
}

// bufferOf returns the one that has the rows of a table of the statement.
func (d *definition) bufferOf(table *catalog.Relation) *writebuffer.Buffer {
	return d.tx.changes.Buffer(cmp.Or(d.Plan.Catalog.RelationByOID(table.OID), table))
}

// scan runs the one with a number.
func (d *definition) scan(ctx context.Context, newest *state, i int) error {
	t, s := d.tx, &d.Plan.Work.Scans[i]
	if s.Query == nil {
		return d.addColumn(s, types.Value{})
	}
	rows, err := t.query(ctx, &Portal{Plan: d.Plan.OfScan(i), Params: d.portal.Params}, t.viewOf(newest, d.Plan.Catalog), exec.Host{})
	if err != nil {
		return err
	}
	defer rows.Close()
	if s.Kind == ddl.Rewrite {
		return d.rewrite(ctx, s, rows)
	}
	return drain(ctx, rows, func(row []types.Value) error {
		switch {
		case s.Kind == ddl.NewColumn:
			return d.addColumn(s, descriptor.NewTable(s.Table).Field(s.Column).Stored(row[0].Clone(), t.Format()))
		case !row[0].IsNull() && row[0].Bool():
			return new(*s.Violation)
		}
		return ErrEnough
	})
}

func (d *definition) addColumn(s *ddl.Scan, missing types.Value) error {
	rows, err := d.bufferOf(s.Table).Open(s.Table.Physical)
	if err != nil {
		return err
	}
	if d.Missing == nil {
		d.Missing = map[[2]string]types.Value{}
	}
	d.Missing[[2]string{s.Table.Physical, s.Column}] = missing
	return rows.AddField(s.Column, missing)
}

// rewrite stores the rows of a query in a new table of the buffer. They keep their rowids, unless these are provisional or the values of a new key.
func (d *definition) rewrite(ctx context.Context, s *ddl.Scan, rows *resultset.Query) error {
	t, old, table := d.tx, d.Plan.Catalog.RelationByOID(s.Table.OID), descriptor.NewTable(s.Table)
	into, err := d.bufferOf(old).Create(ddl.Rewritten(old))
	if err != nil {
		return err
	}
	c, stamps := writebuffer.Change{Fields: into.Fields(s.Fields)}, !slices.Contains(s.Fields, catalog.VersionColumn)
	if stamps {
		c.Fields = append(c.Fields, into.Field(catalog.VersionColumn))
	}
	fields := make([]*descriptor.Field, len(s.Fields))
	for i, name := range s.Fields {
		fields[i] = table.Field(name)
	}
	renumbers, format := false, t.Format()
	err = drain(ctx, rows, func(row []types.Value) error {
		c.RowID, c.Values = row[0].Int64(), c.Values[:0]
		for i, f := range fields {
			c.Values = append(c.Values, f.Stored(row[1+i], format))
		}
		if stamps {
			c.Values = append(c.Values, types.IntValue(t.RowVersion()))
		}
		if s.Final && table.RowID != descriptor.None {
			c.RowID = c.Values[table.RowID].Int64()
			if err := d.checkRowID(s, into, c.Values[table.RowID]); err != nil {
				return err
			}
		} else if t.changes.Provisional(old, c.RowID) {
			c.RowID = into.LastRowID() + 1
		}
		renumbers = renumbers || c.RowID != row[0].Int64()
		return into.Insert(&c)
	})
	if renumbers {
		t.noteRenumbered(d.Plan, old.OID)
	}
	if s.Final {
		d.Rewritten = append(d.Rewritten, changeset.Rewritten{Table: table, Rows: into, Bytes: into.Bytes()})
	}
	return err
}

// checkRowID refuses a value of an integer primary key that is NULL, or that an earlier row has.
func (d *definition) checkRowID(s *ddl.Scan, into *writebuffer.Table, key types.Value) error {
	if key.IsNull() {
		return new(*s.Violation)
	}
	if taken, err := into.Changed(key.Int64()); !taken {
		return err
	}
	index := s.Table.Indexes[slices.IndexFunc(s.Table.Indexes, descriptor.IsRowID)]
	return d.Plan.Duplicate(d.Plan.NewCatalog, index, []types.Value{key}, d.tx.ValueEnv(d.Plan.Catalog))
}

// bindTables has the buffers show the tables that the statement rewrites, empties, creates and drops.
func (d *definition) bindTables() (err error) {
	p := d.Plan
	for _, r := range d.Rewritten {
		table := r.Table.Relation
		d.tx.kept.noteRewritten(p, r)
		if d.tx.locks.Has(locks.OnTable(table.OID, locks.AccessExclusive)) { // Under a weaker lock only hidden columns get new values.
			d.Tables = append(d.Tables, table.OID)
		}
		if err := d.bufferOf(table).Bind(table.Physical, r.Rows); err != nil {
			return err
		}
		if err := d.bufferOf(table).Bind(ddl.Rewritten(table), nil); err != nil {
			return err
		}
	}
	for i := 0; err == nil && i < len(p.Work.Emptied); i++ {
		_, err = d.bufferOf(p.Work.Emptied[i]).Create(p.Work.Emptied[i].Physical)
	}
	for i := 0; err == nil && i < len(p.Changes); i++ {
		switch was, is := p.Catalog.RelationByOID(p.Changes[i]), p.NewCatalog.RelationByOID(p.Changes[i]); {
		case was == nil && is != nil && is.Stored():
			_, err = d.bufferOf(is).Create(is.Physical)
		case is == nil && was.IsLocal() && was.Stored():
			err = d.bufferOf(was).Bind(was.Physical, nil)
		}
	}
	return err
}

// checkKeys looks for rows that violate the foreign keys of the statement.
func (d *definition) checkKeys(ctx context.Context) error {
	for _, k := range d.Plan.Work.Keys {
		cat := d.Plan.NewCatalog
		if k.Leaving != 0 {
			cat = d.Plan.Catalog
		}
		key := descriptor.NewForeignKey(cat, k.Constraint)
		if key == nil {
			continue
		} else if k.Leaving != 0 {
			key.Within(cat, cat.RelationByOID(k.Leaving))
		}
		err := d.tx.readNewestRows(ctx, cat, func(_ *state, trees storage.Snapshot) error {
			found, err := tablewriter.NewValidator(ctx, trees, key).FirstChild(k.Leaving != 0)
			if found != nil {
				return k.Error(key.Children, found, d.tx.ValueEnv(cat))
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *definition) alterLargeObjects(ctx context.Context) (err error) {
	for i := 0; err == nil && i < len(d.Plan.Work.LargeObjects); i++ {
		err = d.tx.host.AlterLargeObjects(ctx, d.Plan.Work.LargeObjects[i])
	}
	return err
}
