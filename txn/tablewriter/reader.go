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

// reader reads the trees of one state, and keeps its cursors for the next row.
type reader struct {
	source storage.Snapshot
	// rows reads all fields of each table, and versions only xmin.
	rows, versions map[*descriptor.Table]*storage.Rows
	finders        map[*descriptor.Search]*finder
}

func (r *reader) open(table *descriptor.Table, columns []storage.Column) (*storage.Rows, error) {
	return storage.OpenRows(r.source, table.Tree, columns, len(columns))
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
	f, err := cached(&r.rows, table, func() (*storage.Rows, error) { return r.open(table, table.Select()) })
	if err != nil {
		return nil, err
	}
	return f.Fetch(place)
}

// version returns what tells the versions of a row apart, or nil if there is no row at a place. Without xmin that is the whole row.
func (r *reader) version(table *descriptor.Table, place int64) ([]types.Value, error) {
	f, err := cached(&r.versions, table, func() (*storage.Rows, error) {
		if table.Version == descriptor.None {
			return r.open(table, table.Select())
		}
		return r.open(table, []storage.Column{{Name: catalog.VersionColumn}})
	})
	if err != nil {
		return nil, err
	}
	return f.Fetch(place)
}

// finder runs a search in one state.
type finder struct {
	search *descriptor.Search
	// path has no values if the finder scans the table. entries is the cursor of its tree, or nil if no row can be found.
	path    descriptor.Path
	entries storage.Cursor
	// terms reads the columns of the search. It is nil if the path decides alone.
	terms *storage.Rows
	// present has those keys of expect that any row has, sorted. It is nil if any key may be asked for.
	present [][]types.Value
	prefix  []types.Value
}

// finder returns that of a search, which takes the best path that the state has.
func (r *reader) finder(s *descriptor.Search) (*finder, error) {
	return cached(&r.finders, s, func() (_ *finder, err error) {
		f := &finder{search: s}
		for i := 0; f.entries == nil && i < len(s.Paths); i++ {
			if !r.source.Has(s.Paths[i].Tree) {
				continue
			}
			f.path = s.Paths[i]
			if f.entries, err = r.source.Open(f.path.Tree, storage.ByKey); err != nil {
				return nil, err
			}
		}
		if s.DecidedBy(&f.path) {
			return f, nil
		}
		f.terms, err = r.open(s.Table, s.Select())
		if f.entries == nil {
			f.entries = f.terms.Cursor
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
		if at, found := slices.BinarySearchFunc(keys, f.search.KeyOf(f.terms.Values), f.search.Compare); found {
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
		if f.terms != nil && !f.search.Matches(f.terms.Values, key) {
			return true, nil
		}
		return take(f.entries.RowID())
	})
}

// entriesUnwatched is how many entries a finder passes between two looks for a cancellation.
const entriesUnwatched = 1024

// walk calls visit for each entry that begins with a prefix. terms has the values of its row then.
func (f *finder) walk(ctx context.Context, prefix []types.Value, visit func() (more bool, err error)) error {
	f.entries.Until(prefix)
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
	case f.terms.Cursor == f.entries:
		return f.terms.Read()
	}
	row, err := f.terms.Fetch(f.entries.RowID())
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
