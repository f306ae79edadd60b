package tablewriter_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/tablewriter"
)

// host is a transaction at READ COMMITTED that has no changes of its own. It grants all locks, and notes what it is asked.
type host struct {
	tablewriter.Host // The other methods are for transactions with one snapshot.

	t     *testing.T
	conn  *pgconn.PgConn
	store *sqlfsm.Store
	cat   *catalog.Catalog
	// meanwhile is what another transaction commits during the next wait for locks.
	meanwhile string
	outdated  bool
	requests  []string
	appended  int
}

func newHost(t *testing.T, schema string) *host {
	node := sqltest.Start(t, 1).Nodes[0]
	h := &host{t: t, conn: node.Connect(), store: node.Store.First().Store}
	sqltest.Expect(t, h.conn, schema, "")
	var err error
	h.cat, err = plans.NewCatalogs(h.store).Newest(t.Context())
	h.must(err)
	return h
}

func (h *host) must(err error) {
	if h.t.Helper(); err != nil {
		h.t.Fatal(err)
	}
}

func (h *host) relation(name string) *catalog.Relation {
	return h.cat.Relation(catalog.PublicOID, name)
}

// noPeers lets a locks.Holder exist that is never asked for a lock.
type noPeers struct{ locks.Peers }

func (noPeers) ID() string { return "test" }

// writer returns that of a new statement.
func (h *host) writer() *tablewriter.Writer {
	h.requests, h.appended = nil, 0
	keys := new(tablewriter.ForeignKeys)
	keys.Use(h.cat)
	return &tablewriter.Writer{
		Host: h, Locks: locks.NewClient(noPeers{}).NewHolder(1), Keys: keys, Tally: new(tablewriter.Tally), Env: builtin.NewEnv(),
	}
}

// statement returns one that gives all keys of a table, and checks its foreign keys at once.
func (h *host) statement(name string) *tablewriter.Statement {
	r := h.relation(name)
	table, err := plan.Describe(h.cat, r)
	h.must(err)
	var given []uint32
	for _, i := range r.Indexes {
		given = append(given, i.OID)
	}
	s := &tablewriter.Statement{Table: r.OID, Describe: func() (*descriptor.Table, []uint32) { return table, given }}
	for _, k := range r.Constraints {
		if k.Kind == catalog.ForeignKey {
			s.References = append(s.References, tablewriter.Reference{Constraint: k.OID, Columns: []int{int(k.Columns[0]) - 1}})
		}
	}
	return s
}

// write writes one batch.
func (h *host) write(table string, rows ...tablewriter.Row) ([]tablewriter.Change, error) {
	return h.writer().Write(h.t.Context(), h.statement(table), func(b *tablewriter.Batch) (err error) {
		for i := 0; err == nil && i < len(rows); i++ {
			err = b.Add(rows[i])
		}
		return err
	})
}

// asked returns the requests of the last statement.
func (h *host) asked() string { return strings.Join(h.requests, " | ") }

func (h *host) Read(ctx context.Context, _ []uint32, read func(tablewriter.State) error) error {
	r, err := h.store.Reader(ctx)
	h.must(err)
	defer r.Release()
	reading, err := r.Conn.BeginReading()
	h.must(err)
	defer reading.End(nil)
	h.outdated = false
	return read(tablewriter.State{Catalog: h.cat, Own: reading})
}

var modes = map[locks.Mode]string{
	locks.ForKeyShare: "key share", locks.ForNoKeyUpdate: "no key update", locks.ForUpdate: "update", locks.RowShare: "row share",
	locks.RowExclusive: "row exclusive", locks.Changed: "changed", locks.AwaitChange: "await",
}

func (h *host) Lock(_ context.Context, r locks.Request) (locks.Grant, error) {
	var words []string
	for _, it := range r.Items {
		on := h.cat.RelationByOID(it.Key.Relation)
		if it.Key.Scope == locks.OneRow && (on.Index == nil || descriptor.IsRowID(on.Index)) {
			words = append(words, fmt.Sprintf("%s %d %s", on.Name, it.Key.Row, modes[it.Mode]))
		} else {
			words = append(words, on.Name+" "+modes[it.Mode])
		}
	}
	h.requests = append(h.requests, strings.Join(slices.Compact(words), "; "))
	if h.meanwhile != "" {
		sqltest.Expect(h.t, h.conn, h.meanwhile, "")
		h.meanwhile, h.outdated = "", true
	}
	return locks.Grant{Outcome: locks.Granted}, nil
}

func (h *host) Outdated(context.Context, []uint32) (bool, error) { return h.outdated, nil }
func (h *host) CatchUp(context.Context) error                    { return nil }
func (h *host) Shares(*catalog.Relation) bool                    { return true }
func (h *host) Provisional(*catalog.Relation, int64) bool        { return false }
func (h *host) Hash([]types.Value) int64                         { return 0 }

func (h *host) Append(_ context.Context, b *tablewriter.Batch) error {
	h.appended += len(b.Changes)
	return nil
}
