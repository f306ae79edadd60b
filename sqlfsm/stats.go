package sqlfsm

import "polyreme/sqlfsm/sqlite"

// Stats are numbers about a store that operators watch.
type Stats struct {
	LogBytes    int64  // in the write-ahead log after the last commit
	CopiedBytes int64  // of them in the database file
	Leases      int    // readers and workspaces open now
	Idle        int    // connections kept for the next ones
	Groups      uint64 // transactions applied
	Proposals   uint64 // entries packed in them, with those answered from the Ledger
	Checkpoints uint64
	Truncations uint64
	Scrubbed    uint64 // pages compared with their checksums in the background
	Work        uint64 // of readers and workspaces: one for 1,000 steps of SQLite, or for about a millisecond in functions
	FreeBytes   int64  // of the pages that wait in the file to be used again, or given back
	Steps       uint64 // that have freed, packed or moved pages
	Grafts      uint64 // patches that were applied by pages which were ready
}

// Stats returns the store's numbers.
func (s *Store) Stats() Stats {
	pool := s.readers.Stats()
	return Stats{
		LogBytes: s.checkpoint.size.Load(), CopiedBytes: s.checkpoint.done.Load(),
		Leases: pool.Leases, Idle: pool.Idle,
		Groups: s.groups.Load(), Proposals: s.proposals.Load(),
		Checkpoints: s.checkpoint.passives.Load(), Truncations: s.checkpoint.truncations.Load(),
		Scrubbed: s.checkpoint.scrubbed.Load(), Work: pool.Work,
		FreeBytes: int64(s.reclaimer.committed().Free) * sqlite.PageSize, Steps: s.reclaimSteps.Load(), Grafts: s.grafts.Load(),
	}
}
