package resultset

import (
	"polyreme/pgsql/exec/storage"
	"polyreme/sqlfsm"
	"polyreme/txn/writebuffer"
)

// Source is what a query reads: a state of the database, and the changes that lie over it.
type Source struct {
	*sqlfsm.Reader
	Changes writebuffer.Stack
	// Indexes is nil outside of a transaction, where there are no changes.
	Indexes writebuffer.Schema
}

// Read gives look the trees, and closes their cursors afterwards.
func (s Source) Read(look func(storage.Snapshot) error) error {
	stored, err := s.Conn.BeginReading()
	if err != nil {
		return s.Err(err)
	}
	defer stored.End(nil)
	return s.Err(look(s.Changes.Over(stored, s.Indexes)))
}

// Lacking returns the names of those among some indexes that cannot serve it, because they were created after its state.
func (s Source) Lacking(indexes []*storage.Tree) (names []string, err error) {
	if len(indexes) == 0 || !s.Conn.InTransaction() { // Outside of one, a query reads the newest state.
		return nil, nil
	}
	err = s.Read(func(trees storage.Snapshot) error {
		for _, index := range indexes {
			if !trees.Has(index) {
				names = append(names, index.Name)
			}
		}
		return nil
	})
	return names, err
}
