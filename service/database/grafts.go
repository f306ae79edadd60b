package database

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// graftCall asks a node to get ready for a patch, whose records end at an index.
type graftCall struct {
	Patch sqlfsm.Patch
	Index raftlog.Index
}

// graftEverywhere is txn.Node.Graft. It waits for the others about three times as long as this node takes: one that is down or
// far behind applies the patch in its own time.
func (d *Database) graftEverywhere(ctx context.Context, w within, call graftCall) {
	payload, _ := json.Marshal(call) // names and numbers
	others, giveUp := context.WithCancel(ctx)
	defer giveUp()
	var calls sync.WaitGroup
	for _, id := range w.Members() {
		if id != w.ID() {
			calls.Go(func() { _, _ = w.call(others, id, graftMethod, payload) })
		}
	}
	began := time.Now()
	d.graft(ctx, call)
	patience := time.AfterFunc(askLimit+2*time.Since(began), giveUp)
	defer patience.Stop()
	calls.Wait()
}

func (d *Database) answerGraft(ctx context.Context, payload []byte) ([]byte, error) {
	var call graftCall
	if json.Unmarshal(payload, &call) != nil {
		return nil, raftlog.ErrCorrupt
	}
	d.graft(ctx, call)
	return nil, nil
}

func (d *Database) graft(ctx context.Context, call graftCall) {
	err := d.Log.WaitApplied(ctx, call.Index)
	if err == nil {
		err = d.Store.Graft(ctx, call.Patch, func(conn *sqlite.Conn, env *builtin.Env) error { return new(replay.Schema).Load(conn, env, false) })
	}
	if err != nil && ctx.Err() == nil {
		d.Logger.Warn("a large transaction could not be prepared, and will hold up writes on this node while it is applied", "err", err)
	}
}
