package plans

import (
	"cmp"
	"hash/fnv"
	"reflect"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
)

// ofSchemaChange adds the locks of DDL: of the relations that it names, then of those that change with them.
func (l *lockList) ofSchemaChange(st *plan.Statement, stmt ast.Stmt) {
	d := ddlOf(stmt)
	if _, index := stmt.(*ast.IndexStmt); index && st.Work.Scans != nil { // It writes its keys into the rows, also with CONCURRENTLY.
		d.mode, d.names[0].mode = locks.ShareRowExclusive, locks.ShareRowExclusive
	} else if _, function := stmt.(*ast.CreateFunctionStmt); function && st.Work.Scans != nil { // So does its new body.
		d.mode = locks.ShareRowExclusive
	}
	all := slices.Concat(st.ReadsRelations, st.Changes)
	if s, ok := stmt.(*ast.RenameStmt); ok && s.Object == ast.ObjectIndex {
		if r := l.find(s.Rel, all); r != nil && r.Index == nil { // ALTER INDEX also renames other relations, which need the strong lock
			d.mode, d.names[0].mode = locks.AccessExclusive, locks.AccessExclusive
		}
	}
	if s, ok := stmt.(*ast.ViewStmt); ok {
		l.ofViewQuery(st, s)
	}
	for _, name := range d.names {
		switch r := l.find(name.rel, all); {
		case r == nil:
		case r.Index == nil:
			l.add(r.OID, name.mode)
			l.ofReferring(r, name.referring)
		default: // who alters an index leaves its table to others
			l.addIndex(r.Index, name.mode)
			d.mode, d.others = noLock, noLock
		}
	}
	if drop, ok := stmt.(*ast.DropStmt); ok && drop.Object == ast.ObjectIndex {
		l.ofDroppedIndexes(st, d.mode)
	}
	if alter, ok := stmt.(*ast.AlterTableStmt); ok {
		l.ofClusterIndex(alter, all)
	}
	if st.Clears && st.Fill == nil {
		for _, oid := range all {
			l.add(oid, locks.AccessExclusive)
		}
	}
	for _, r := range st.Restarts {
		l.add(r.Sequence, locks.ShareRowExclusive)
	}
	if st.Clears {
		return
	}
	for _, oid := range st.Changes {
		l.ofNewParents(l.cat.RelationByOID(oid), st.NewCatalog.RelationByOID(oid))
	}
	for _, oid := range l.asNamed(st, st.Changes) {
		if was := l.cat.RelationByOID(oid); isRespelled(stmt, was, st.NewCatalog.RelationByOID(oid)) {
			owner := l.cat.RelationByOID(cmp.Or(was.On(), oid))
			if SameColumns(owner, st.NewCatalog.RelationByOID(owner.OID)) { // Otherwise it gets a stronger lock in its turn.
				l.add(owner.OID, locks.ShareUpdateExclusive)
			}
		} else if was != nil && was.On() != 0 {
			l.add(was.On(), d.mode)
		} else if was != nil {
			l.add(oid, d.modeFor(was, l.cat, st.NewCatalog))
		}
	}
	for _, i := range l.droppedIndexes(st) {
		l.addIndex(i, max(d.mode, locks.ShareUpdateExclusive))
	}
	for _, oid := range st.Changes {
		l.ofValidatedKeys(l.cat.RelationByOID(oid), st.NewCatalog.RelationByOID(oid))
	}
	for _, r := range st.Rewrites {
		if !st.Temporary && !needsRelation(r) {
			l.items = append(l.items, RewriteLock(r))
		}
	}
	l.ofConvertedEnums(st)
}

// needsRelation tells whether the lock of a Rewrite is that of a table, as for a query.
func needsRelation(r catalog.Rewrite) bool { return r.Needed && r.Class == catalog.PgClassOID }

// ofConvertedEnums keeps others from renaming the labels of the enums in a table that is rewritten. The log converts its values once more.
func (l *lockList) ofConvertedEnums(st *plan.Statement) {
	for _, oid := range st.Refiled {
		was, is := l.cat.RelationByOID(oid), st.NewCatalog.RelationByOID(oid)
		if was == nil || is == nil {
			continue
		}
		for _, c := range slices.Concat(was.Columns, is.Columns) {
			if t := l.cat.Declared(c.Type); t != nil && t.Enum != nil {
				l.items = append(l.items, RewriteLock(catalog.Rewrite{Class: catalog.PgEnumOID, OID: uint32(t.OID), Needed: true}))
			}
		}
	}
}

// asNamed returns some relations, with those that a statement names in the order of its text. An index stands for its table. The other
// relations keep their places.
func (l *lockList) asNamed(st *plan.Statement, relations []uint32) []uint32 {
	ranks := map[uint32]int{}
	for rank, oid := range slices.Backward(st.Named()) {
		if i := l.cat.Index(oid); i != nil {
			oid = i.Table
		}
		ranks[oid] = rank + 1
	}
	named := slices.DeleteFunc(slices.Clone(relations), func(oid uint32) bool { return ranks[oid] == 0 })
	slices.SortFunc(named, func(a, b uint32) int { return ranks[a] - ranks[b] })
	relations = slices.Clone(relations)
	for i, oid := range relations {
		if ranks[oid] != 0 {
			relations[i], named = named[0], named[1:]
		}
	}
	return relations
}

// ofNewNames adds the locks of the names that DDL gives. They come after all others. A relation also gets the lock by which release 0.3 knows its name.
func (l *lockList) ofNewNames(st *plan.Statement) {
	for _, oid := range st.Changes {
		if was, is := l.cat.RelationByOID(oid), st.NewCatalog.RelationByOID(oid); is != nil && !is.IsTemporary() && (was == nil || was.Name != is.Name) {
			l.items = append(l.items, nameLock(is.SchemaName, is.Name))
		}
	}
	for i := 0; i < len(st.NewNames) && !st.Temporary; i++ {
		l.items = append(l.items, nameLock(st.NewNames[i].Index, st.NewNames[i].Key))
	}
}

// LocksBeforeError returns the locks that a statement takes of the relations which it names, before it fails to be
// planned. Whoever holds them may be changing just what it has failed for. Only their owner gets those of DDL.
func LocksBeforeError(stmt ast.Stmt, cat *catalog.Catalog, role uint32, named []uint32) []locks.Item {
	l := lockList{cat: cat}
	owns := func(r *catalog.Relation) bool { return r != nil && cat.ActsAs(role, r.Owner) }
	d := ddlOf(stmt)
	for _, name := range append(d.names, referenced(stmt)...) {
		if r := l.find(name.rel, named); owns(r) {
			l.add(r.OID, name.mode)
		}
	}
	for _, oid := range named {
		if d.onAllNamed && owns(cat.RelationByOID(oid)) {
			l.add(oid, d.mode)
		}
		l.add(oid, locks.AccessShare)
	}
	return l.items
}

// referenced returns the tables that the new foreign keys of a statement name.
func referenced(stmt ast.Stmt) (names []lockedName) {
	var constraints []*ast.Constraint
	switch s := stmt.(type) {
	case *ast.CreateStmt:
		for _, c := range s.Columns {
			constraints = append(constraints, c.Constraints...)
		}
		constraints = append(constraints, s.Constraints...)
	case *ast.AlterTableStmt:
		for _, c := range s.Cmds {
			if c.Kind == ast.ATAddConstraint {
				constraints = append(constraints, c.Constraint)
			} else if c.Kind == ast.ATAddColumn {
				constraints = append(constraints, c.Column.Constraints...)
			}
		}
	}
	for _, k := range constraints {
		if k.Kind == ast.ConstraintForeign {
			names = append(names, lockedName{rel: k.RefTable, mode: locks.ShareRowExclusive})
		}
	}
	return names
}

// find returns the relation with a name among some tables and their indexes, or nil.
func (l *lockList) find(name *ast.RangeVar, among []uint32) *catalog.Relation {
	for _, oid := range among {
		r := l.cat.RelationByOID(oid)
		if r == nil || name == nil || name.Schema != "" && name.Schema != r.SchemaName {
			continue
		}
		if found := l.cat.Relation(r.Schema, name.Name); found == r || found != nil && found.Index != nil && found.Index.Table == oid {
			return found
		}
	}
	return nil
}

// ofViewQuery adds the locks of the relations that the query of a new view names. PostgreSQL takes them before that of the view.
func (l *lockList) ofViewQuery(st *plan.Statement, s *ast.ViewStmt) {
	for _, oid := range st.Changes {
		view := st.NewCatalog.RelationByOID(oid)
		if view == nil || view.View == nil || view.Name != s.Rel.Name {
			continue
		}
		var read []uint32
		for _, d := range view.View.Depends {
			if d.Relation != oid {
				read = append(read, d.Relation)
			}
		}
		for _, relation := range l.asNamed(st, read) {
			l.add(relation, locks.AccessShare)
		}
	}
}

// ofLikes adds the locks of the relations whose definitions a new table copies. It may need stronger locks of the same ones.
func (l *lockList) ofLikes(st *plan.Statement, s *ast.CreateStmt) {
	for _, like := range s.Likes {
		for _, d := range st.Depends {
			if r := l.find(like.Rel, []uint32{d.Relation}); Lockable(r) {
				l.items = append(l.items, locks.OnTable(r.OID, locks.AccessShare))
			}
		}
	}
}

// CopiedIndexes returns the locks of the indexes that CREATE TABLE … LIKE copies. PostgreSQL gives these up at once.
func (p *Plan) CopiedIndexes() (items []locks.Item) {
	s, creates := p.Raw.Stmt.(*ast.CreateStmt)
	for i := 0; creates && i < len(s.Likes); i++ {
		r := (&lockList{cat: p.Catalog}).find(s.Likes[i].Rel, p.Named())
		if !Lockable(r) || s.Likes[i].Options&ast.LikeIndexes == 0 {
			continue
		}
		for _, index := range r.Indexes {
			items = append(items, locks.OnTable(index.OID, locks.AccessShare))
		}
	}
	return items
}

// ofClusterIndex adds the lock of the index that CLUSTER ON names.
func (l *lockList) ofClusterIndex(s *ast.AlterTableStmt, among []uint32) {
	for _, c := range s.Cmds {
		if c.Kind != ast.ATClusterOn {
			continue
		}
		if r := l.find(&ast.RangeVar{Name: c.Name}, among); r != nil && r.Index != nil {
			l.addIndex(r.Index, locks.ShareUpdateExclusive)
		}
	}
}

// ofReferring adds the locks of the tables whose foreign keys refer to one.
func (l *lockList) ofReferring(r *catalog.Relation, m locks.Mode) {
	for _, ref := range l.cat.ReferringTo(r) {
		if m != noLock && Lockable(ref.Relation) {
			l.items = append(l.items, locks.OnTable(ref.Relation.OID, m))
		}
	}
}

// droppedIndexes returns the indexes that a statement drops, by themselves or with their tables.
func (l *lockList) droppedIndexes(st *plan.Statement) (dropped []*catalog.Index) {
	for _, oid := range l.asNamed(st, st.Changes) {
		for _, i := range cmp.Or(l.cat.RelationByOID(oid), &catalog.Relation{}).Indexes {
			if st.NewCatalog.Index(i.OID) == nil {
				dropped = append(dropped, i)
			}
		}
	}
	return dropped
}

// ofDroppedIndexes adds the locks of DROP INDEX in the order in which queries take theirs, so that they do not
// deadlock: the table, the index, and all partitions before any of their indexes.
func (l *lockList) ofDroppedIndexes(st *plan.Statement, m locks.Mode) {
	for _, i := range l.droppedIndexes(st) {
		if i.Parent != 0 {
			continue
		}
		l.add(i.Table, m)
		l.addIndex(i, m)
		for _, partition := range l.cat.Family(l.cat.RelationByOID(i.Table)) {
			if l.cat.RelationByOID(i.Table).Key != nil {
				l.add(partition.OID, m)
			}
		}
	}
}

func (l *lockList) addIndex(i *catalog.Index, m locks.Mode) {
	if Lockable(l.cat.RelationByOID(i.Table)) {
		l.addOnce(i.OID, m)
	}
}

// RewriteLock is the lock of the row that an object has in a system catalog.
func RewriteLock(r catalog.Rewrite) locks.Item {
	mode := locks.ForNoKeyUpdate
	if r.Deletes {
		mode = locks.ForUpdate
	} else if r.InPlace {
		mode = locks.ForShare
	} else if r.Needed {
		mode = locks.ForKeyShare
	}
	return locks.OnRow(r.Class, int64(r.OID), mode)
}

// DroppedMeanwhile returns the error of DDL that has waited for its locks, if a newer catalog lacks an object that the DDL needs.
func (p *Plan) DroppedMeanwhile(newer *catalog.Catalog) error {
	for _, r := range p.Rewrites {
		if err := r.Lost(p.Catalog, newer); err != nil {
			return err
		}
	}
	return nil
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

// ofValidatedKeys adds the locks of the queries that check the rows of a table against its foreign keys.
func (l *lockList) ofValidatedKeys(was, is *catalog.Relation) {
	for i := 0; was != nil && is != nil && i < len(is.Constraints); i++ {
		k := is.Constraints[i]
		parent := l.cat.RelationByOID(k.RefRelation)
		if old := was.ConstraintByOID(k.OID); !Lockable(parent) || !k.Validated || old != nil && old.Validated {
			continue
		}
		l.items = append(l.items, locks.OnTable(parent.OID, locks.RowShare))
		for _, index := range slices.Concat(was.Indexes, parent.Indexes) {
			l.addIndex(index, locks.AccessShare)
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

// nameLock is the lock of a name within a scope: who wants the same name waits.
func nameLock(scope, name string) locks.Item {
	h := fnv.New64a()
	h.Write([]byte(scope + "\x00" + name))
	return locks.OnRow(relationNames, int64(h.Sum64()), locks.ForUpdate)
}

// IsNameLock tells whether a lock is such a one.
func IsNameLock(it locks.Item) bool { return it.Key.Relation == relationNames }

// Avoiding returns the plan from which to make another that does without the name of a lock. It returns nil if that has been tried.
func (p *Plan) Avoiding(busy locks.Item) *Plan {
	at := slices.IndexFunc(p.NewNames, func(n catalog.UniqueName) bool { return nameLock(n.Index, n.Key) == busy })
	if at < 0 || slices.Contains(p.Avoided, p.NewNames[at]) {
		return nil
	}
	next := *p
	next.Avoided = append(slices.Clip(p.Avoided), p.NewNames[at])
	return &next
}

// NameTaken returns the error of DDL that has waited for a name, given the one that it would have had without a wait.
// PostgreSQL has looked the name up before, and finds it in a unique index of its catalogs.
func (p *Plan) NameTaken(err error) error {
	exists := []string{pgerr.DuplicateTable, pgerr.DuplicateObject, pgerr.DuplicateFunction, pgerr.DuplicateSchema}
	if err == nil || len(p.NewNames) == 0 || !slices.Contains(exists, pgerr.Code(err)) {
		return err
	}
	name := p.NewNames[0]
	e := pgerr.New(pgerr.UniqueViolation, "duplicate key value violates unique constraint \"%s\"", name.Index).
		WithDetail("Another transaction was first: %s.", pgerr.From(err).Message)
	e.Schema, e.Table, e.Constraint = "pg_catalog", name.Table, name.Index
	return e
}

// ddlLocks is how a kind of statement locks.
type ddlLocks struct {
	names  []lockedName
	mode   locks.Mode // of a relation whose definition changes
	others locks.Mode // of one that only gets a new version
	// onAllNamed says that every table which the statement names is locked in mode.
	onAllNamed bool
}

type lockedName struct {
	rel       *ast.RangeVar
	mode      locks.Mode
	referring locks.Mode // of the tables whose foreign keys refer to it
}

func ddlOf(stmt ast.Stmt) ddlLocks {
	on := func(rel *ast.RangeVar, m locks.Mode) ddlLocks {
		return ddlLocks{names: []lockedName{{rel: rel, mode: m}}, mode: m, others: locks.AccessShare}
	}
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
		return ddlLocks{mode: locks.Share, others: locks.Share}
	case *ast.DropStmt:
		mode := unless(s.Concurrently, locks.ShareUpdateExclusive, locks.AccessExclusive)
		return ddlLocks{mode: mode, others: locks.AccessShare, onAllNamed: s.Object == ast.ObjectTable}
	case *ast.TruncateStmt:
		return ddlLocks{mode: locks.AccessExclusive, others: locks.AccessShare, onAllNamed: true}
	case *ast.RefreshMatViewStmt:
		return on(s.Rel, unless(s.Concurrently, locks.Exclusive, locks.AccessExclusive))
	case *ast.RenameStmt:
		return on(s.Rel, unless(s.Object == ast.ObjectIndex, locks.ShareUpdateExclusive, locks.AccessExclusive))
	case *ast.AlterObjectSchemaStmt:
		return on(s.Rel, locks.AccessExclusive)
	case *ast.CreateTrigStmt:
		return on(s.Rel, locks.ShareRowExclusive)
	case *ast.AlterSeqStmt:
		return on(s.Rel, locks.ShareRowExclusive)
	case *ast.ViewStmt:
		return on(s.Rel, locks.AccessExclusive)
	case *ast.PolicyStmt:
		return on(s.Rel, locks.AccessExclusive)
	case *ast.CreateStmt:
		d := on(s.PartitionOf, locks.AccessExclusive)
		for _, parent := range s.Inherits {
			d.names = append(d.names, lockedName{rel: parent, mode: locks.ShareUpdateExclusive})
		}
		return d
	case *ast.CommentStmt, *ast.SetValidStmt:
		return ddlLocks{mode: locks.ShareUpdateExclusive, others: locks.ShareUpdateExclusive}
	case *ast.GrantStmt:
		return on(nil, locks.AccessShare)
	case *ast.AlterDomainStmt, *ast.DropLabelStmt: // They read the columns that have the type.
		return ddlLocks{mode: locks.Share, others: locks.Share}
	}
	return on(nil, locks.AccessExclusive)
}

// viewOptions change what statements over a view do, so none may be under way.
var viewOptions = []string{"check_option", "security_barrier", "security_invoker"}

// alterTable follows AlterTableGetLockLevel in PostgreSQL's tablecmds.c.
func alterTable(s *ast.AlterTableStmt) ddlLocks {
	d := ddlLocks{mode: locks.ShareUpdateExclusive, others: locks.AccessShare}
	var others []lockedName
	for _, c := range s.Cmds {
		m := locks.AccessExclusive
		switch c.Kind {
		case ast.ATSetStatistics, ast.ATSetColumnOptions, ast.ATResetColumnOptions, ast.ATValidateConstraint, ast.ATClusterOn,
			ast.ATDropCluster:
			m = locks.ShareUpdateExclusive
		case ast.ATSetOptions, ast.ATResetOptions:
			if !slices.ContainsFunc(c.Options, func(o ast.DefElem) bool { return slices.Contains(viewOptions, o.Name) }) {
				m = locks.ShareUpdateExclusive
			}
		case ast.ATEnableTrigger, ast.ATEnableAlwaysTrigger, ast.ATEnableReplicaTrigger, ast.ATDisableTrigger, ast.ATEnableTriggerAll,
			ast.ATDisableTriggerAll, ast.ATEnableTriggerUser, ast.ATDisableTriggerUser:
			m = locks.ShareRowExclusive
		case ast.ATAddConstraint:
			if c.Constraint.Kind == ast.ConstraintForeign {
				m = locks.ShareRowExclusive
			}
		case ast.ATAttachPartition:
			m = locks.ShareUpdateExclusive
			others = append(others, lockedName{rel: c.Rel, mode: locks.AccessExclusive}, lockedName{s.Rel, m, locks.ShareRowExclusive})
		case ast.ATDetachPartition, ast.ATDetachFinalize:
			partition, referring := locks.AccessExclusive, locks.AccessExclusive
			if c.Concurrently {
				partition, referring = locks.ShareUpdateExclusive, locks.Share
			}
			if c.Concurrently || c.Kind == ast.ATDetachFinalize {
				m = locks.ShareUpdateExclusive
			}
			others = append(others, lockedName{rel: c.Rel, mode: partition}, lockedName{s.Rel, m, referring})
		case ast.ATAddInherit:
			others = append(others, lockedName{rel: c.Rel, mode: locks.ShareUpdateExclusive})
		}
		d.mode = max(d.mode, m)
	}
	d.names = append([]lockedName{{rel: s.Rel, mode: d.mode}}, others...)
	return d
}

// isRespelled tells whether a statement only puts new names into the text of a view, a rule or a policy. That must not wait for their readers, who
// lock these first and then wait for the renamed table.
func isRespelled(stmt ast.Stmt, was, is *catalog.Relation) bool {
	switch stmt.(type) {
	case *ast.RenameStmt, *ast.AlterObjectSchemaStmt:
		return was != nil && was.View != nil && SameColumns(was, is) && was.View.SQL != is.View.SQL
	}
	return false
}

// modeFor is the lock of a relation that the statement gives a new version.
func (d ddlLocks) modeFor(was *catalog.Relation, before, after *catalog.Catalog) locks.Mode {
	is := after.RelationByOID(was.OID)
	switch {
	case is == nil, gainsReferrer(was.OID, after, before):
		return locks.AccessExclusive
	case (was.Bound != nil || is.Bound != nil) && before.Edit().PartitionConstraint(was) != after.Edit().PartitionConstraint(is):
		return locks.AccessExclusive // it may take other rows now
	case !SameRows(was, is) || !alike(was.Constraints, is.Constraints) || !alike(was.NotNulls, is.NotNulls) || !alike(was.Indexes, is.Indexes) ||
		!reflect.DeepEqual(was.View, is.View) || was.Owner != is.Owner ||
		was.Key != nil && len(before.AllChildren(was.OID)) != len(after.AllChildren(was.OID)):
		return d.mode
	case was.Stored() && !SameFields(was, before, after):
		return locks.Exclusive // Its rows are written anew, which PostgreSQL need not do.
	case gainsReferrer(was.OID, before, after), !reflect.DeepEqual(was.Sequence, is.Sequence):
		return locks.ShareRowExclusive
	}
	return d.others
}
