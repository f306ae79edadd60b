package sqlfsm

// resting is what the checkpointer knows of an idle node.
type resting struct {
	used  uint64 // groups applied and connections leased when it looked last
	given bool   // the caches are empty since nothing happens
}

// restMax is how often an idle node applies or reads at most between two looks: replicas are
// compared all the time.
const restMax = 10

// rest empties the page caches of a node that has had nothing to do since the last look, once.
// What is needed again is in the system's cache.
func (c *checkpointer) rest() {
	r, pool := &c.resting, c.store.readers
	used := c.store.groups.Load() + pool.Leased()
	idle := used-r.used <= restMax
	r.used = used
	if !idle || r.given || c.conn == nil {
		r.given = r.given && idle
		return
	}
	select {
	case c.token <- struct{}{}:
	default: // a group is being applied
		return
	}
	c.store.fsm.applier.writer.conn.ReleaseMemory()
	c.unlock()
	pool.ReleaseMemory()
	c.store.closeViews()
	r.given = true
}
