package txn

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/settings"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/spill"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
)

// crew gives a parallel query its workers. It implements exec.Crew.
//
// The functions of a worker know the settings and the catalog, which are immutable, and nothing of the client. That is what those
// of a log entry know, and the planner lets no statement that asks for more have workers.
type crew struct {
	client *Client
	leader *sqlfsm.Reader
	// alone tells that the query reads a write buffer, which belongs to one goroutine.
	alone      bool
	catalog    *catalog.Catalog
	settings   *settings.State
	processors *readers.Processors
}

func (c *Client) newCrew(p *plans.Plan, source resultset.Source) *crew {
	alone := slices.ContainsFunc(p.ReadsRelations, func(oid uint32) bool {
		table := p.Catalog.RelationByOID(oid)
		return table != nil && source.Changes.Changes(table.Physical)
	})
	return &crew{c, source.Reader, alone, p.Catalog, c.settings.WithTemporary(c.temporary.schema()), c.node.Store.Processors()}
}

// Processors implements exec.Crew.
func (c *crew) Processors() int { return c.processors.Count() }

// Hire implements exec.Crew.
func (c *crew) Hire() *exec.Worker {
	if c.alone {
		return nil
	}
	reader := c.leader.Worker()
	if reader == nil {
		return nil
	}
	reading, err := reader.Conn.BeginReading()
	if err != nil { // the leader does the work then, and meets the error itself if it lasts
		reader.Release()
		return nil
	}
	own := c.leader.Env.SpillSpace()
	space := &spill.Space{Dir: own.Dir, Encrypted: own.Encrypted, SortBytes: own.SortBytes, HashBytes: own.HashBytes, LimitBytes: own.LimitBytes, Account: own.Account}
	env := reader.Env
	env.SetTypes(c.leader.Env.Types)
	env.Format, env.StatementTime, env.Session = c.leader.Env.Format, c.leader.Env.StatementTime, replay.Session(c.settings)
	env.Catalog = replay.Catalog(env, func() *catalog.Catalog { return c.catalog })
	env.SpillTo(space)
	return &exec.Worker{Snapshot: reading, Env: env, Dismiss: func() {
		reading.End(c.client.use)
		reader.Release()
		own.Made, own.Written = own.Made+space.Made, own.Written+space.Written
	}}
}
