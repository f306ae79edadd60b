package plans

import (
	"hash/fnv"
	"reflect"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
)

// tableLocks returns the locks that PostgreSQL takes for a statement before it runs (manual, 13.3.1).
// Relations of the system and temporary ones have none here.
func tableLocks(st *plan.Statement, stmt ast.Stmt, cat *catalog.Catalog) []locks.Item {
	l := lockList{cat: cat}
	if st.Kind == plan.Schema || st.Clears {
		l.ofSchemaChange(st, stmt)
	}
	for _, oid := range append([]uint32{st.Target}, st.OtherTargets...) {
		l.add(oid, locks.RowExclusive)
	}
	for _, oid := range st.DrawsFrom {
		l.add(oid, locks.RowExclusive)
	}
	for row := range st.AllLocks {
		l.add(row.Relation, locks.RowShare)
	}
	for _, oid := range st.ReadsRelations {
		l.add(oid, locks.AccessShare)
	}
	return l.items
}

// lockList has one lock for each relation: the first that was added.
type lockList struct {
	cat   *catalog.Catalog
	items []locks.Item
	seen  map[uint32]bool
}

func (l *lockList) add(oid uint32, m locks.Mode) {
	if !Lockable(l.cat.RelationByOID(oid)) || l.seen[oid] {
		return
	}
	if l.seen == nil {
		l.seen = map[uint32]bool{}
	}
	l.items, l.seen[oid] = append(l.items, locks.OnTable(oid, m)), true
}

// Lockable tells whether several sessions may use a relation, and one of them may alter it.
func Lockable(r *catalog.Relation) bool {
	return r != nil && !r.System && !r.IsTemporary() && r.Index == nil && r.Policy == nil
}

// ofSchemaChange adds the locks of DDL: of the relations that it names, then of those that change with them.
func (l *lockList) ofSchemaChange(st *plan.Statement, stmt ast.Stmt) {
	d := ddlOf(stmt)
	if _, index := stmt.(*ast.IndexStmt); index && st.Scans != nil { // its keys are computed once, also with CONCURRENTLY
		d.mode, d.names[0].mode = locks.Share, locks.Share
	}
	all := slices.Concat(st.ReadsRelations, st.Changes)
	for _, name := range d.names {
		for _, oid := range all {
			if r := l.cat.RelationByOID(oid); r != nil && name.rel != nil && r.Name == name.rel.Name && (name.rel.Schema == "" || name.rel.Schema == r.SchemaName) {
				l.add(oid, name.mode)
			}
		}
	}
	if st.Clears && !st.Fills {
		for _, oid := range all {
			l.add(oid, locks.AccessExclusive)
		}
	}
	if st.Clears {
		return
	}
	for _, oid := range st.Changes {
		l.ofNewParents(l.cat.RelationByOID(oid), st.NewCatalog.RelationByOID(oid))
	}
	for _, oid := range st.Changes {
		if was := l.cat.RelationByOID(oid); was != nil && was.Policy != nil {
			l.add(was.Policy.Table, d.mode)
		} else if was != nil {
			l.add(oid, d.modeFor(was, l.cat, st.NewCatalog))
		}
	}
	for _, oid := range st.Changes {
		if was, is := l.cat.RelationByOID(oid), st.NewCatalog.RelationByOID(oid); is != nil && !is.IsTemporary() && (was == nil || was.Name != is.Name) {
			l.items = append(l.items, nameLock(is))
		}
	}
}

// ofNewParents keeps writers from the partitions of the tables that a relation comes to refer to.
func (l *lockList) ofNewParents(was, is *catalog.Relation) {
	for i := 0; is != nil && i < len(is.Constraints); i++ {
		k := is.Constraints[i]
		parent := l.cat.RelationByOID(k.RefRelation)
		if parent == nil || parent.Key == nil || was != nil && slices.ContainsFunc(was.Constraints, func(old *catalog.Constraint) bool { return old.OID == k.OID }) {
			continue
		}
		for _, member := range l.cat.Family(parent) {
			l.items = append(l.items, locks.OnTable(member.OID, locks.ShareRowExclusive))
		}
	}
}

// Outlasts returns, for a statement with CONCURRENTLY, the locks that it would take without: it waits for
// the transactions that are in their way when it begins, and holds up no others meanwhile.
func (p *Plan) Outlasts() (items []locks.Item) {
	mode := locks.AccessExclusive
	switch s := p.Raw.Stmt.(type) {
	case *ast.IndexStmt:
		if mode = locks.Share; !s.Concurrently {
			return nil
		}
	case *ast.DropStmt:
		if !s.Concurrently {
			return nil
		}
	case *ast.AlterTableStmt:
		if len(s.Cmds) == 0 || !s.Cmds[0].Concurrently {
			return nil
		}
	default:
		return nil
	}
	for _, it := range p.TableLocks {
		if it.Key.Scope == locks.WholeTable && it.Mode >= locks.ShareUpdateExclusive {
			items = append(items, locks.OnTable(it.Key.Relation, mode))
		}
	}
	return items
}

// relationNames is the OID of pg_class_relname_nsp_index.
const relationNames = 2663

// nameLock is the lock of the key that a relation has in pg_class: who wants the same name waits.
func nameLock(r *catalog.Relation) locks.Item {
	h := fnv.New64a()
	h.Write([]byte(r.SchemaName + "\x00" + r.Name))
	return locks.OnRow(relationNames, int64(h.Sum64()), locks.ForUpdate)
}

// ddl is how a kind of statement locks.
type ddl struct {
	names  []lockedName
	mode   locks.Mode // of a relation whose definition changes
	others locks.Mode // of one that only gets a new version
}

type lockedName struct {
	rel  *ast.RangeVar
	mode locks.Mode
}

func ddlOf(stmt ast.Stmt) ddl {
	on := func(rel *ast.RangeVar, m locks.Mode) ddl { return ddl{[]lockedName{{rel, m}}, m, locks.AccessShare} }
	unless := func(weaker bool, weak, strong locks.Mode) locks.Mode {
		if weaker {
			return weak
		}
		return strong
	}
	switch s := stmt.(type) {
	case *ast.AlterTableStmt:
		return alterTable(s)
	case *ast.IndexStmt:
		return on(s.Rel, unless(s.Concurrently, locks.ShareUpdateExclusive, locks.Share))
	case *ast.RecomputeStmt:
		return ddl{mode: locks.Share, others: locks.Share}
	case *ast.DropStmt:
		return on(nil, unless(s.Concurrently, locks.ShareUpdateExclusive, locks.AccessExclusive))
	case *ast.RefreshMatViewStmt:
		return on(s.Rel, unless(s.Concurrently, locks.Exclusive, locks.AccessExclusive))
	case *ast.RenameStmt:
		return on(s.Rel, unless(s.Object == ast.ObjectIndex, locks.ShareUpdateExclusive, locks.AccessExclusive))
	case *ast.CreateTrigStmt:
		return on(s.Rel, locks.ShareRowExclusive)
	case *ast.AlterSeqStmt:
		return on(s.Rel, locks.ShareRowExclusive)
	case *ast.PolicyStmt:
		return on(s.Rel, locks.AccessExclusive)
	case *ast.CreateStmt:
		d := on(s.PartitionOf, locks.AccessExclusive)
		for _, parent := range s.Inherits {
			d.names = append(d.names, lockedName{parent, locks.ShareUpdateExclusive})
		}
		return d
	case *ast.CommentStmt:
		return ddl{mode: locks.ShareUpdateExclusive, others: locks.ShareUpdateExclusive}
	case *ast.GrantStmt:
		return on(nil, locks.AccessShare)
	case *ast.AlterDomainStmt: // it reads the columns that have the domain
		return ddl{mode: locks.Share, others: locks.Share}
	}
	return on(nil, locks.AccessExclusive)
}

// alterTable follows AlterTableGetLockLevel in PostgreSQL's tablecmds.c.
func alterTable(s *ast.AlterTableStmt) ddl {
	d := ddl{mode: locks.ShareUpdateExclusive, others: locks.AccessShare}
	var others []lockedName
	for _, c := range s.Cmds {
		m := locks.AccessExclusive
		switch c.Kind {
		case ast.ATSetStatistics, ast.ATSetColumnOptions, ast.ATResetColumnOptions, ast.ATValidateConstraint, ast.ATClusterOn,
			ast.ATDropCluster, ast.ATSetOptions, ast.ATResetOptions:
			m = locks.ShareUpdateExclusive
		case ast.ATEnableTrigger, ast.ATEnableAlwaysTrigger, ast.ATEnableReplicaTrigger, ast.ATDisableTrigger, ast.ATEnableTriggerAll,
			ast.ATDisableTriggerAll, ast.ATEnableTriggerUser, ast.ATDisableTriggerUser:
			m = locks.ShareRowExclusive
		case ast.ATAddConstraint:
			if c.Constraint.Kind == ast.ConstraintForeign {
				m = locks.ShareRowExclusive
			}
		case ast.ATAttachPartition, ast.ATDetachPartition:
			if others = append(others, lockedName{c.Rel, locks.AccessExclusive}); c.Kind == ast.ATAttachPartition || c.Concurrently {
				m = locks.ShareUpdateExclusive
			}
		case ast.ATAddInherit:
			others = append(others, lockedName{c.Rel, locks.ShareUpdateExclusive})
		}
		d.mode = max(d.mode, m)
	}
	d.names = append([]lockedName{{s.Rel, d.mode}}, others...)
	return d
}

// modeFor is the lock of a relation that the statement gives a new version.
func (d ddl) modeFor(was *catalog.Relation, before, after *catalog.Catalog) locks.Mode {
	is := after.RelationByOID(was.OID)
	referring := len(after.ReferencingForeignKeys(was.OID)) - len(before.ReferencingForeignKeys(was.OID))
	switch {
	case is == nil, referring < 0:
		return locks.AccessExclusive
	case was.Bound != nil && was.Bound.Default && len(after.Family(after.RelationByOID(was.Parents[0]))) != len(before.Family(before.RelationByOID(was.Parents[0]))):
		return locks.AccessExclusive // it may take other rows now
	case !SameRows(was, is) || !alike(was.Constraints, is.Constraints) || !alike(was.Indexes, is.Indexes) ||
		!reflect.DeepEqual(was.View, is.View) || was.Owner != is.Owner || len(before.Family(was)) != len(after.Family(is)):
		return d.mode
	case referring > 0:
		return locks.ShareRowExclusive
	}
	return d.others
}

// SameRows tells whether rows that were written for one definition of a table are right for another. Either
// may be nil.
func SameRows(was, is *catalog.Relation) bool {
	return was == is || SameColumns(was, is) && slices.Equal(was.Parents, is.Parents) && alike(was.Triggers, is.Triggers) &&
		slices.Equal(was.HiddenColumns(), is.HiddenColumns()) &&
		!slices.ContainsFunc(is.Constraints, func(k *catalog.Constraint) bool { // the log does not test those that call functions
			return k.Kind == catalog.Check && was.ConstraintByOID(k.OID) == nil && catalog.UsedFunctions(k.Expr) != nil
		})
}

// SameColumns is SameRows for rows that were only read.
func SameColumns(was, is *catalog.Relation) bool {
	if was == is || was == nil || is == nil {
		return was == is
	}
	return was.Name == is.Name && was.Schema == is.Schema && was.RowID == is.RowID && alike(was.Columns, is.Columns)
}

// alike compares the parts of two definitions.
func alike[T any](was, is []*T) bool {
	return slices.EqualFunc(was, is, func(a, b *T) bool { return a == b || reflect.DeepEqual(a, b) })
}
