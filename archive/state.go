package archive

import (
	"context"
	"slices"
	"time"

	"polyreme/archive/store"
	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

// State is all databases of a cluster at one position. Its object is JSON.
type State struct {
	Position
	Release    string          `json:"release"`    // that has written it
	Format     raftlog.Version `json:"format"`     // of the databases
	Generation int64           `json:"generation"` // of what they share
	// Files has the number of pages of each database; the first is 0.
	Files map[uint32]uint32 `json:"files"`

	Chain      string    `json:"chain"`
	ChainBegan time.Time `json:"chain_began"` // the time of its first state
	// Follows is the index of an earlier state from which the log in the archive leads to this one; 0 where there is none.
	Follows raftlog.Index `json:"follows,omitempty"`
	// Packs are to be written to the files in this order. Those of other databases, and pages beyond the end, are left out.
	Packs []Pack `json:"packs"`
	Full  int    `json:"full"`  // how many of them the first state of the chain has
	Added int64  `json:"added"` // the bytes of those that came with this state
}

// addedPacksMin is how many packs may come after a full state, however few that has.
const addedPacksMin = 4096

// Bytes returns the size of its databases.
func (s *State) Bytes() (bytes int64) {
	for _, pages := range s.Files {
		bytes += int64(pages) * sqlite.PageSize
	}
	return bytes
}

// Cut describes its files.
func (s *State) Cut() databases.Cut {
	return databases.Cut{Index: s.Index, Term: s.Term, Time: s.Time, Version: s.Format, Generation: s.Generation, Files: s.Files}
}

// Outgrown tells whether the next state should be a full one. So a restore reads at most about twice a full state, and what
// was deleted leaves the archive in the end.
func (s *State) Outgrown(age time.Duration) bool {
	full, added := s.Packs[:s.Full], s.Packs[s.Full:]
	return storedBytes(added) > storedBytes(full) || len(added) > max(len(full), addedPacksMin) || s.Time.Sub(s.ChainBegan).Abs() > age
}

func storedBytes(packs []Pack) (bytes int64) {
	for _, p := range packs {
		bytes += p.Bytes
	}
	return bytes
}

// States lists them, the oldest first.
func (a *Archive) States(ctx context.Context) ([]Listed, error) { return a.list(ctx, stateFolder, 0) }

// ReadState reads one that was listed.
func (a *Archive) ReadState(ctx context.Context, l Listed) (*State, error) {
	s := new(State)
	if err := a.getJSON(ctx, l.object.Name, s); err != nil {
		return nil, err
	}
	if s.Index != l.Index || s.Files[0] == 0 || s.Full < 0 || s.Full > len(s.Packs) {
		return nil, damaged(l.object.Name, "is malformed")
	}
	return s, nil
}

// CheckPacks makes sure by a listing that the store has all packs of a state.
func (a *Archive) CheckPacks(ctx context.Context, s *State) error {
	stored, err := a.packsOf(ctx, pagesFolder, s.Chain)
	if err != nil {
		return err
	}
	if at := slices.IndexFunc(s.Packs, func(p Pack) bool { return stored[pagesFolder+p.Name].Bytes != p.Bytes }); at >= 0 {
		return missingPack(s.Packs[at])
	}
	return nil
}

func missingPack(p Pack) error {
	return damaged(pagesFolder+p.Name, "is missing, or has another size than it had")
}

// packsOf lists the pages or the sums of a chain, or of all chains for "", by the names of their objects.
func (a *Archive) packsOf(ctx context.Context, folder, chain string) (map[string]store.Object, error) {
	stored := map[string]store.Object{}
	for o, err := range a.objects(ctx, folder, folder+chain) {
		if err != nil {
			return nil, err
		}
		if chain != "" && chainOf(o.Name) != chain {
			break
		}
		stored[o.Name] = o
	}
	return stored, nil
}
