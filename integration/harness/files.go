package harness

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
)

// compareTries is how often the nodes are stopped until all have come equally far.
const compareTries = 10

// CompareFiles ends the nodes and makes sure that their databases are equal.
func CompareFiles(t testing.TB, nodes []*Node) {
	t.Helper()
	for try := range compareTries {
		for _, n := range nodes {
			if n.WaitReady(); try > 0 {
				n.useDatabases()
			}
		}
		for _, n := range nodes {
			n.Kill()
		}
		first, equal := content{}, true
		for i, n := range nodes {
			own := readContent(t, n)
			if i == 0 {
				first = own
			}
			equal = equal && own.index == first.index
			if own.index == first.index && !maps.Equal(own.tables, first.tables) {
				t.Fatalf("the databases of %s and %s differ at index %d", nodes[0].Name, n.Name, own.index)
			}
		}
		if equal {
			return
		}
		for _, n := range nodes {
			n.Start()
		}
	}
	t.Fatal("the nodes do not come to the same index")
}

// useDatabases connects to each that lets it: a node brings its copy of what they share up to date only then.
func (n *Node) useDatabases() {
	names, err := n.Query("SELECT string_agg(datname, '/') FROM pg_database WHERE datallowconn")
	config, parseErr := pgconn.ParseConfig(n.DSN())
	if err != nil || parseErr != nil {
		return
	}
	ctx, done := context.WithTimeout(context.Background(), readyLimit)
	defer done()
	for name := range strings.SplitSeq(strings.TrimSpace(names), "/") {
		config.Database = name
		if conn, err := pgconn.ConnectConfig(ctx, config); err == nil {
			_ = conn.Exec(ctx, "SELECT FROM pg_database").Close()
			_ = conn.Close(ctx)
		}
	}
}

// content is the digest of each table of each database at an index of the log.
type content struct {
	index  raftlog.Index // the sum of those of the databases
	tables map[string][raftlog.DigestBytes]byte
}

// readContent reads the databases of a node that has ended.
func readContent(t testing.TB, n *Node) content {
	t.Helper()
	c := content{tables: map[string][raftlog.DigestBytes]byte{}}
	c.add(t, n.Dir, 0)
	others, _ := os.ReadDir(databases.OthersDir(n.Dir))
	for _, other := range others {
		if oid, err := strconv.ParseUint(other.Name(), 10, 32); err == nil {
			c.add(t, filepath.Join(databases.OthersDir(n.Dir), other.Name()), uint32(oid))
		}
	}
	return c
}

func (c *content) add(t testing.TB, dir string, database uint32) {
	t.Helper()
	store, err := sqlfsm.Open(sqlfsm.Config{Dir: dir, Database: database, Register: builtin.Register})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	ctx, done := context.WithTimeout(context.Background(), time.Minute)
	defer done()
	tables, err := store.Digest(ctx)
	if err != nil {
		t.Fatal(err)
	}
	c.index += store.AppliedIndex()
	for name, digest := range tables {
		c.tables[fmt.Sprint(database, " ", name)] = digest
	}
}
