package rowlocks_test

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// fixture is a database with a client, and its catalog.
type fixture struct {
	*testing.T
	conn  *pgconn.PgConn
	store *sqlfsm.Store
	cat   *catalog.Catalog
}

func newFixture(t *testing.T, schema string) *fixture {
	node := sqltest.Start(t, 1).Nodes[0]
	f := &fixture{T: t, conn: node.Connect(), store: node.Store.First().Store}
	f.commit(schema)
	var err error
	f.cat, err = plans.NewCatalogs(f.store).Newest(t.Context())
	f.must(err)
	return f
}

func (f *fixture) must(err error) {
	if f.Helper(); err != nil {
		f.Fatal(err)
	}
}

// commit runs statements as another transaction.
func (f *fixture) commit(sql string) { sqltest.Expect(f.T, f.conn, sql, "") }

func (f *fixture) oid(name string) uint32 { return f.cat.Relation(catalog.PublicOID, name).OID }

func (f *fixture) workspace() *sqlfsm.Workspace {
	w, err := f.store.Workspace(f.Context(), sqlfsm.WorkspaceConfig{})
	f.must(err)
	f.Cleanup(func() { f.must(w.Close()) })
	return w
}

// scope is that of a statement in a new workspace.
func (f *fixture) scope(sql string) rowlocks.Scope {
	raws, err := parse.Parse(sql)
	f.must(err)
	st, err := plan.Plan(raws[0], sql, plan.Options{Catalog: f.cat, SearchPath: []string{"public"}, Role: catalog.BootstrapUserOID})
	f.must(err)
	return rowlocks.Scope{Workspace: f.workspace(), Plan: plans.New(st, raws[0], sql, f.cat), Private: func(uint32) bool { return false }}
}

var tableName = regexp.MustCompile(`@\w+`)

// write runs a statement of SQLite's, in which @name is a table. It returns the changes, and the violation with which it has failed.
func (f *fixture) write(w *sqlfsm.Workspace, sql string) (sqlfsm.Changes, *pgerr.Error) {
	sql = tableName.ReplaceAllStringFunc(sql, func(name string) string { return catalog.TablePhysical(f.oid(name[1:])) })
	w.Record(math.MaxInt, nil)
	_, failure := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: sql, Verb: raftlog.VerbFirst})
	changes, err := w.Changes()
	if f.must(err); rowlocks.Violation(failure) == nil {
		f.must(failure)
	}
	return changes, rowlocks.Violation(failure)
}

var modes = map[locks.Mode]string{
	locks.ForKeyShare: "key share", locks.ForNoKeyUpdate: "no key update", locks.ForUpdate: "update", locks.RowShare: "row share",
	locks.RowExclusive: "row exclusive", locks.Changed: "changed", locks.AwaitChange: "await", locks.FreshKey: "fresh",
}

// show describes locks. A key that is locked by its hash has no number.
func (f *fixture) show(items []locks.Item) string {
	var words []string
	for _, it := range slices.Compact(slices.Clone(items)) {
		r := f.cat.RelationByOID(it.Key.Relation)
		if it.Key.Scope == locks.OneRow && (r.Index == nil || r.Index.Physical == "") {
			words = append(words, fmt.Sprintf("%s %d %s", r.Name, it.Key.Row, modes[it.Mode]))
		} else {
			words = append(words, r.Name+" "+modes[it.Mode])
		}
	}
	return strings.Join(words, "; ")
}
