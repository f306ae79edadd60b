package tablewriter

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Source is the trees of one state. The writer names a row by its place, which stays the same in all states. That is the rowid, but for
// the rows that the transaction has inserted into a table which numbers its rows: their places differ from all rowids.
type Source interface {
	// Open returns a cursor, or nil if the state lacks the tree.
	Open(tree *storage.Tree) (storage.Cursor, error)
	Place(table *descriptor.Table, rowid int64) int64
	RowID(table *descriptor.Table, place int64) int64
}

// reader reads a Source, and keeps its cursors for the next row.
type reader struct {
	source Source
	// rows reads all fields of each table, and versions only xmin.
	rows, versions map[*descriptor.Table]*fetcher
	finders        map[*descriptor.Search]*finder
}

// fetcher reads some fields of the rows of a table.
type fetcher struct {
	cursor storage.Cursor // It is nil if the state lacks the table.
	fields storage.Reader
	values []types.Value // They are valid until the cursor moves.
	rowid  [1]types.Value
}

func (r *reader) newFetcher(table *descriptor.Table, columns []storage.Column) (_ *fetcher, err error) {
	f := &fetcher{values: make([]types.Value, len(columns))}
	if f.cursor, err = r.source.Open(table.Tree); err == nil && f.cursor != nil {
		f.fields, err = f.cursor.Select(columns)
	}
	return f, err
}

// fetch returns the fields of the row with a rowid, or nil if there is no such row.
func (f *fetcher) fetch(rowid int64) ([]types.Value, error) {
	if f.cursor == nil {
		return nil, nil
	}
	f.rowid[0] = types.IntValue(rowid)
	if there, err := descriptor.SeekEqual(f.cursor, f.rowid[:]); !there {
		return nil, err
	}
	return f.values, f.fields.Read(f.values)
}

// cached returns the value that a map has for a key, and makes that value at the first call.
func cached[K comparable, V any](known *map[K]*V, key K, create func() (*V, error)) (*V, error) {
	if v := (*known)[key]; v != nil {
		return v, nil
	}
	v, err := create()
	if err != nil {
		return nil, err
	}
	if *known == nil {
		*known = map[K]*V{}
	}
	(*known)[key] = v
	return v, nil
}

// row returns the row at a place, or nil. The row is valid until the next call for its table.
func (r *reader) row(table *descriptor.Table, place int64) ([]types.Value, error) {
	f, err := cached(&r.rows, table, func() (*fetcher, error) { return r.newFetcher(table, table.Select()) })
	if err != nil {
		return nil, err
	}
	return f.fetch(r.source.RowID(table, place))
}

// version returns what tells the versions of a row apart, or nil if there is no row at a place. Without xmin that is the whole row.
func (r *reader) version(table *descriptor.Table, place int64) ([]types.Value, error) {
	f, err := cached(&r.versions, table, func() (*fetcher, error) {
		if table.Version == descriptor.None {
			return r.newFetcher(table, table.Select())
		}
		return r.newFetcher(table, []storage.Column{{Name: catalog.VersionColumn}})
	})
	if err != nil {
		return nil, err
	}
	return f.fetch(r.source.RowID(table, place))
}

// finder runs a search in one state.
type finder struct {
	search *descriptor.Search
	source Source
	// path has no values if the finder scans the table. entries is the cursor of its tree, or nil if no row can be found.
	path    descriptor.Path
	entries storage.Cursor
	// terms reads the columns of the search. It is nil if the path decides alone.
	terms *fetcher
	// present has those keys of expect that any row has, sorted. It is nil if any key may be asked for.
	present [][]types.Value
	prefix  []types.Value
}

// finder returns that of a search, which takes the best path that the state has.
func (r *reader) finder(s *descriptor.Search) (*finder, error) {
	return cached(&r.finders, s, func() (_ *finder, err error) {
		f := &finder{search: s, source: r.source}
		for i := 0; f.entries == nil && i < len(s.Paths); i++ {
			if f.entries, err = r.source.Open(s.Paths[i].Tree); err != nil {
				return nil, err
			} else if f.entries != nil {
				f.path = s.Paths[i]
			}
		}
		if len(f.path.Values) >= len(s.Terms) {
			return f, nil
		}
		columns := make([]storage.Column, len(s.Terms))
		for i, t := range s.Terms {
			columns[i] = storage.Column{Name: t.Column.Physical, Slot: i}
		}
		f.terms, err = r.newFetcher(s.Table, columns)
		if f.entries == nil {
			f.entries = f.terms.cursor
		}
		return f, err
	})
}

// expect tells which keys will be asked for. A finder without an index then scans its table once for all keys that no row has.
func (f *finder) expect(ctx context.Context, keys [][]types.Value) error {
	if f.entries == nil || f.path.Values != nil || len(keys) < 2 {
		return nil
	}
	keys = slices.SortedFunc(slices.Values(keys), f.search.Compare)
	present := make([][]types.Value, len(keys))
	err := f.walk(ctx, nil, func() (bool, error) {
		if at, found := slices.BinarySearchFunc(keys, f.terms.values, f.search.Compare); found {
			present[at] = keys[at]
		}
		return true, nil
	})
	f.present = slices.DeleteFunc(present, func(key []types.Value) bool { return key == nil })
	return err
}

// each gives take the places of the rows that have a key, for as long as take wants more.
func (f *finder) each(ctx context.Context, key []types.Value, take func(place int64) (more bool, err error)) error {
	if f.entries == nil {
		return nil
	}
	if f.present != nil {
		if _, found := slices.BinarySearchFunc(f.present, key, f.search.Compare); !found {
			return nil
		}
	}
	f.prefix = f.search.AppendPrefix(f.prefix[:0], &f.path, key)
	return f.walk(ctx, f.prefix, func() (bool, error) {
		if f.terms != nil && !f.search.Matches(f.terms.values, key) {
			return true, nil
		}
		return take(f.source.Place(f.search.Table, f.entries.RowID()))
	})
}

// entriesUnwatched is how many entries a finder passes between two looks for a cancellation.
const entriesUnwatched = 1024

// walk calls visit for each entry that begins with a prefix. terms has the values of its row then.
func (f *finder) walk(ctx context.Context, prefix []types.Value, visit func() (more bool, err error)) error {
	more, err := f.entries.Seek(prefix, false, false)
	for passed := 1; more; passed++ {
		if order, err := f.entries.Compare(prefix); order != 0 || err != nil {
			return err
		}
		if passed%entriesUnwatched == 0 && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := f.readTerms(); err != nil {
			return err
		}
		if goesOn, err := visit(); !goesOn || err != nil {
			return err
		}
		more, err = f.entries.Step(false)
	}
	return err
}

func (f *finder) readTerms() error {
	switch {
	case f.terms == nil:
		return nil
	case f.terms.cursor == f.entries:
		return f.terms.fields.Read(f.terms.values)
	}
	row, err := f.terms.fetch(f.entries.RowID())
	if row == nil && err == nil {
		return errStaleKey(f.search.Table)
	}
	return err
}

// errStaleKey is for an entry of an index whose row is not there.
func errStaleKey(table *descriptor.Table) error {
	return pgerr.New(pgerr.IndexCorrupted, "an index does not match the rows of table \"%s\"", table.Relation.Name).
		WithHint("Run REINDEX TABLE. Use only functions in indexes whose results depend on their arguments alone.")
}
