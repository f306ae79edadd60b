package txn

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/settings"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// crew gives a parallel query its workers. It implements exec.Crew.
//
// The functions of a worker know the settings and the catalog, which are immutable, and nothing of the client. That is what those
// of a log entry know, and the planner lets no statement that asks for more have workers.
type crew struct {
	client     *Client
	conn       *sqlite.Conn // of the leader
	env        *builtin.Env // likewise
	catalog    *catalog.Catalog
	settings   *settings.State
	processors *sqlfsm.Processors
}

func (c *Client) newCrew(cat *catalog.Catalog, conn *sqlite.Conn, env *builtin.Env) *crew {
	return &crew{c, conn, env, cat, c.settings.WithTemporary(c.temporary.schema()), c.node.Store.Processors()}
}

// Processors implements exec.Crew.
func (c *crew) Processors() int { return c.processors.Count() }

// Hire implements exec.Crew.
func (c *crew) Hire() *exec.Worker {
	reader := c.client.node.Store.Worker(c.conn)
	if reader == nil {
		return nil
	}
	reading, err := reader.Conn.BeginReading()
	if err != nil { // the leader does the work then, and meets the error itself if it lasts
		reader.Release()
		return nil
	}
	own := c.env.SpillSpace()
	space := &spill.Space{Dir: own.Dir, Encrypted: own.Encrypted, SortBytes: own.SortBytes, HashBytes: own.HashBytes, LimitBytes: own.LimitBytes}
	env := reader.Env
	env.SetTypes(c.env.Types)
	env.Format, env.StatementTime, env.Session = c.env.Format, c.env.StatementTime, replay.Session(c.settings)
	env.Catalog = replay.Catalog(env, func() *catalog.Catalog { return c.catalog })
	env.SpillTo(space)
	return &exec.Worker{Snapshot: reading, Env: env, Dismiss: func() {
		reading.End(c.client.use)
		reader.Release()
		own.Made, own.Written = own.Made+space.Made, own.Written+space.Written
	}}
}
