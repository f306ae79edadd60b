package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/service/cumulative"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// vacuuming is a VACUUM or ANALYZE under way.
type vacuuming struct {
	*Session
	reply    *pgwire.Reply
	tag      string
	analyze  bool
	mode     locks.Mode
	wait     locks.Wait
	parallel bool
	idle     bool // an option says that no table is vacuumed
}

// vacuum runs ANALYZE through the log: planner statistics are part of the state that all nodes
// share. Space is reused without VACUUM, which only takes its turn at each table and notes its size. So does VACUUM FULL, and then it
// has the tables packed without their locks.
func (s *Session) vacuum(ctx context.Context, p *portal, t *ast.VacuumStmt, r *pgwire.Reply) error {
	v := vacuuming{Session: s, reply: r, tag: "ANALYZE", analyze: !t.Vacuum, mode: locks.ShareUpdateExclusive}
	if t.Vacuum {
		if v.tag = "VACUUM"; s.client.InBlock() {
			return pgerr.New(pgerr.ActiveSQLTransaction, "VACUUM cannot run inside a transaction block")
		}
	}
	for _, o := range t.Options {
		switch o.Name {
		case "analyze":
			v.analyze = !switchedOff(o.Arg)
		case "full":
			if !switchedOff(o.Arg) {
				v.mode = locks.AccessExclusive
			}
		case "skip_locked":
			v.wait = locks.Fail
		case "process_main", "only_database_stats":
			v.idle = v.idle || switchedOff(o.Arg) == (o.Name == "process_main")
		case "parallel":
			v.parallel = o.Arg != ast.DefInt(0)
		}
	}
	if err := cmp.Or(v.checkOptions(t.Options), v.checkLaterOptions(t)); err != nil {
		return err
	}
	if err := s.client.TakeSnapshot(ctx); err != nil {
		return err
	}
	tables, named, err := v.tables(ctx, t.Rels)
	if err != nil {
		return err
	}
	var visited []*catalog.Relation
	for _, table := range tables {
		if now, err := v.visit(ctx, table, slices.Contains(named, table)); err != nil {
			return err
		} else if now != nil {
			visited = append(visited, now)
		}
	}
	if t.Vacuum && len(t.Rels) == 0 { // PostgreSQL notes in the row of the database how far it has got
		err := s.client.LockTables(ctx, []locks.Item{plans.RewriteLock(catalog.Rewrite{Class: catalog.PgDatabaseOID, OID: s.datid, InPlace: true})}, locks.Block)
		if s.client.Unlock(); err != nil {
			return err
		}
	}
	replicated := slices.DeleteFunc(slices.Clone(visited), (*catalog.Relation).IsLocal)
	if v.mode == locks.AccessExclusive && !v.idle {
		if err := v.compact(ctx, replicated); err != nil {
			return txn.Failure(ctx, err)
		}
	}
	if t.Vacuum && !v.idle {
		s.countMaintenance(ctx, visited, cumulative.Vacuum)
	}
	if v.analyze {
		defer s.tends("ANALYZE", visited)()
		if err := s.db.Analyze(ctx, replicated); err != nil {
			return txn.Failure(ctx, err)
		}
		s.countMaintenance(ctx, visited, cumulative.Analyze)
	} else if !v.idle {
		if err := s.db.Measure(ctx, replicated); err != nil {
			return txn.Failure(ctx, err)
		}
	}
	for _, table := range visited {
		if err := v.keepUpWith(ctx, p, table); err != nil {
			return err
		}
	}
	for _, table := range visited {
		if v.analyze && table.IsLocal() && table.Stored() {
			if err := s.client.AnalyzeLocal(ctx, table); err != nil {
				return txn.Failure(ctx, err)
			}
		}
	}
	r.CommandComplete(v.tag)
	return nil
}

// keepUpWith brings a table's row of pg_class up to date, as far as the statistics have not: they know no table that the
// transaction has made.
func (v *vacuuming) keepUpWith(ctx context.Context, p *portal, r *catalog.Relation) (err error) {
	if !r.Stored() || r.System || r.Foreign != nil || r.View != nil && r.View.Empty {
		return nil
	}
	cat, err := v.client.Catalog(ctx)
	if err != nil {
		return err
	}
	u := ast.UpkeepStmt{NoIndexes: v.tag == "VACUUM" && r.HadIndexes, NoChildren: v.analyze && r.HasSubclass && cat.AllChildren(r.OID) == nil}
	if v.mode == locks.AccessExclusive && r.Key == nil && !v.idle {
		u.Renumbered = r.WithIndexes()
	}
	if v.analyze && v.client.Tx() != nil && !r.IsLocal() && v.db.Catalogs.Last().RelationByOID(r.OID) == nil {
		if u.Rows, err = v.count(ctx, r); err != nil {
			return err
		}
	}
	return v.keepUp(ctx, p, r, u)
}

// count returns how many rows the client sees in a table, or in its partitions.
func (v *vacuuming) count(ctx context.Context, r *catalog.Relation) (*int64, error) {
	h, leave, err := v.enterFunction(ctx, true)
	if err != nil {
		return nil, err
	}
	defer leave()
	from := catalog.QualifiedName(r.SchemaName, r.Name)
	if r.Key == nil {
		from = "ONLY " + from
	}
	rows, err := h.SystemOnce("SELECT count(*) FROM " + from)
	if err != nil {
		return nil, err
	}
	return new(rows[0][0].Int64()), nil
}

// workersMax is the greatest value of the option PARALLEL.
const workersMax = 1024

// checkOptions refuses values that PostgreSQL does not take, and options that contradict FULL.
func (v *vacuuming) checkOptions(options []ast.DefElem) error {
	full := v.mode == locks.AccessExclusive
	for _, o := range options {
		workers, _ := o.Arg.(ast.DefInt)
		at := ast.Character(v.text, min(o.Pos(), len(v.text)))
		switch {
		case o.Name == "process_toast" && full && switchedOff(o.Arg):
			return pgerr.New(pgerr.FeatureNotSupported, "PROCESS_TOAST required with VACUUM FULL")
		case o.Name != "parallel":
		case o.Arg == nil:
			return pgerr.New(pgerr.SyntaxError, "parallel option requires a value between 0 and %d", workersMax).At(at)
		case workers < 0 || workers > workersMax:
			return pgerr.New(pgerr.SyntaxError, "parallel workers for vacuum must be between 0 and %d", workersMax).At(at)
		case workers > 0 && full:
			return pgerr.New(pgerr.FeatureNotSupported, "VACUUM FULL cannot be performed in parallel")
		}
	}
	return nil
}

// The names of the options.
var (
	analyzeOptions = strings.Fields("verbose skip_locked buffer_usage_limit")
	vacuumOptions  = append(strings.Fields(`analyze full freeze disable_page_skipping index_cleanup process_main process_toast truncate parallel
		skip_database_stats only_database_stats`), analyzeOptions...)
)

// checkLaterOptions refuses options that no PostgreSQL has, and faults in those that came after version 15.
func (v *vacuuming) checkLaterOptions(t *ast.VacuumStmt) error {
	const limitMin, limitMax = 128, 16 << 20 // kB
	for _, o := range t.Options {
		switch {
		case !slices.Contains(vacuumOptions, o.Name) || !t.Vacuum && !slices.Contains(analyzeOptions, o.Name):
			return pgerr.New(pgerr.SyntaxError, "unrecognized %s option \"%s\"", v.tag, o.Name).At(ast.Character(v.text, min(o.Pos(), len(v.text))))
		case o.Name == "only_database_stats" && !switchedOff(o.Arg) && t.Rels != nil:
			return pgerr.New(pgerr.FeatureNotSupported, "ONLY_DATABASE_STATS cannot be specified with a list of tables")
		case o.Name != "buffer_usage_limit":
		case v.mode == locks.AccessExclusive && !v.analyze:
			return pgerr.New(pgerr.FeatureNotSupported, "BUFFER_USAGE_LIMIT cannot be specified for VACUUM FULL")
		default:
			if kB, ok := settings.Kilobytes(fmt.Sprint(o.Arg)); !ok || kB != 0 && kB < limitMin || kB > limitMax {
				return pgerr.New(pgerr.InvalidParameterValue, "BUFFER_USAGE_LIMIT option must be 0 or between %d kB and %d kB", limitMin, limitMax)
			}
		}
	}
	return nil
}

// switchedOff tells whether the argument of an option is false.
func switchedOff(arg ast.DefArg) bool {
	word, _ := arg.(ast.DefString)
	return arg == ast.DefBool(false) || arg == ast.DefInt(0) || strings.EqualFold(string(word), "false") || strings.EqualFold(string(word), "off")
}

// compact gives the space back that tables do not need, and what else is free in the file.
func (v *vacuuming) compact(ctx context.Context, tables []*catalog.Relation) error {
	if !v.db.Store.MovesPages() {
		v.notice(warning(pgerr.Warning, "VACUUM FULL gives no space back until all nodes are upgraded"), v.reply)
		return nil
	}
	if len(tables) == 0 {
		return nil
	}
	defer v.tends("CLUSTER", tables)()
	stalled, err := v.db.Compact(ctx, tables)
	if stalled {
		v.notice(warning(pgerr.Warning, "the space goes back to the file system when older transactions and queries have ended"), v.reply)
	}
	return err
}

// tables returns those that the statement is about, and the ones among them that it names.
func (v *vacuuming) tables(ctx context.Context, list []ast.VacuumRel) (tables, named []*catalog.Relation, err error) {
	cat, err := v.client.Catalog(ctx)
	if err != nil {
		return nil, nil, err
	}
	if len(list) == 0 {
		return slices.DeleteFunc(slices.Clone(cat.Relations()), func(r *catalog.Relation) bool { return v.mayMaintain(r.Object()) != nil }), nil, nil
	}
	for _, item := range list {
		var family []*catalog.Relation
		if err := v.client.LookUp(ctx, cat, func(cat *catalog.Catalog) error {
			rel, err := v.resolve(cat, item.Rel)
			if err != nil {
				return err
			}
			if family = cat.Family(rel); item.Rel.Only {
				family = family[:1]
			}
			return checkVacuumColumns(rel, item.Columns, v.analyze)
		}); err != nil {
			return nil, nil, err
		}
		if item.Rel.Only && family[0].Key != nil && v.tag == "VACUUM" {
			v.notice(warning(pgerr.Warning, "VACUUM ONLY of partitioned table \"%s\" has no effect", family[0].Name), v.reply)
		}
		for _, table := range family { // each partition has an owner of its own
			if v.mayVacuum(table) {
				tables = append(tables, table)
			} else if table == family[0] && table.Key == nil { // it stands for its children
				break
			}
		}
		named = append(named, family[0])
	}
	return tables, named, nil
}

// mayVacuum tells whether the client may have a table vacuumed or analyzed, and warns it if not.
func (v *vacuuming) mayVacuum(r *catalog.Relation) bool {
	if v.mayMaintain(r.Object()) == nil {
		return true
	}
	if v.client.Settings().Level.Has(level.Maintain) {
		v.notice(warning(pgerr.Warning, "permission denied to %s \"%s\", skipping it", strings.ToLower(v.tag), r.Name), v.reply)
		return false
	}
	who := "table or database owner"
	if r.System && slices.Contains(sharedCatalogs, r.Name) {
		who = "superuser"
	} else if r.Schema == catalog.PgCatalogOID {
		who = "superuser or database owner"
	}
	v.notice(warning(pgerr.Warning, "skipping \"%s\" --- only %s can %s it", r.Name, who, strings.ToLower(v.tag)), v.reply)
	return false
}

// sharedCatalogs are those that belong to no one database.
var sharedCatalogs = []string{
	"pg_auth_members", "pg_authid", "pg_database", "pg_db_role_setting", "pg_parameter_acl", "pg_replication_origin",
	"pg_shdepend", "pg_shdescription", "pg_shseclabel", "pg_subscription", "pg_tablespace",
}

// visit takes the lock of a table and returns it as it is then, nil where it is skipped. Only of one that
// the statement names the client is told so.
func (v *vacuuming) visit(ctx context.Context, table *catalog.Relation, named bool) (*catalog.Relation, error) {
	v.client.NoteUse(table)
	if v.parallel && table.IsTemporary() && len(table.Indexes) > 1 {
		v.notice(warning(pgerr.Warning, "disabling parallel option of vacuum on \"%s\" --- cannot vacuum temporary tables in parallel", table.Name), v.reply)
	}
	if !plans.Lockable(table) || table.Kind != catalog.KindTable && table.Kind != catalog.KindMatview {
		return table, nil
	}
	defer v.client.Unlock()
	skip := func(code, reason string) (*catalog.Relation, error) {
		if named {
			v.notice(warning(code, "skipping %s of \"%s\" --- %s", strings.ToLower(v.tag), table.Name, reason), v.reply)
		}
		return nil, nil
	}
	err := v.client.LockTables(ctx, []locks.Item{locks.OnTable(table.OID, v.mode)}, v.wait)
	if v.wait == locks.Fail && pgerr.Code(err) == pgerr.LockNotAvailable {
		return skip(pgerr.LockNotAvailable, "lock not available")
	} else if err != nil {
		return nil, err
	}
	cat, err := v.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	now := cat.RelationByOID(table.OID)
	if now == nil {
		return skip(pgerr.UndefinedTable, "relation no longer exists")
	}
	if v.analyze { // it reads the descendants
		err = v.client.LockTables(ctx, appendLocks(nil, cat, now, true, locks.AccessShare), locks.Block)
	}
	return now, err
}

func checkVacuumColumns(r *catalog.Relation, columns []string, analyze bool) error {
	if len(columns) > 0 && !analyze {
		return pgerr.New(pgerr.FeatureNotSupported, "ANALYZE option must be specified when a column list is provided")
	}
	for i, name := range columns {
		if r.Column(name) == nil {
			return pgerr.New(pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", name, r.Name)
		}
		if slices.Contains(columns[:i], name) {
			return pgerr.New(pgerr.DuplicateColumn, "column \"%s\" of relation \"%s\" appears more than once", name, r.Name)
		}
	}
	return nil
}
