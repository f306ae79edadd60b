package sqlfsm

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
	"polyreme/sqlfsm/violation"
)

// An index that is built in short entries (docs/decisions/0054)
//
// The client's node sorts the keys. They come in pieces, into the one tree of a build, and the
// entry of the statement makes the table of that tree the index (sqlite.Conn.AdoptIndex).
//
// Where the writers go on meanwhile the build is tracked. Before the keys are read, the tree writer begins to list the rows that
// change (treewriter/tracking.go). The sort leaves these out. The client's node then sends their keys, until the list is empty. Apply itself copies the last keys of a plain index.

func (b Build) changed() string { return b.name() + treewriter.ListSuffix }

// IndexShape is that of the tree for keys in an order.
func IndexShape(order []storage.Key) Shape {
	var columns, key string
	for n, k := range order {
		name, direction := "k"+strconv.Itoa(n+1), " ASC, "
		if k.Desc {
			direction = " DESC, "
		}
		columns += name + " COLLATE " + cmp.Or(k.Collation, "BINARY") + ", "
		key += name + direction
	}
	return Shape("(" + columns + "rid INTEGER, PRIMARY KEY (" + key + "rid)) WITHOUT ROWID")
}

// Track returns the operation that begins a tracked build of an index over some columns of a table.
func (b Build) Track(table string, columns []string) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpDefine, SQL: treewriter.ListDefinition(b.changed(), table, columns), Needs: raftlog.TreeWrites}
}

// Changed opens the list of a tracked build.
func (b Build) Changed(trees storage.Snapshot, columns []storage.Column, slots int) (*storage.Rows, error) {
	list := &storage.Tree{Name: b.changed()}
	if !trees.Has(list) {
		return nil, ErrBuildLost
	}
	return storage.OpenRows(trees, list, columns, slots)
}

// CatchUp returns an OpCatchUpKeys without rows.
func (b Build) CatchUp(definition string) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpCatchUpKeys, Stage: uint64(b), SQL: definition}
}

// Adopt returns the operation that takes the place of a CREATE INDEX. copies are the columns of a tracked index that is a plain one.
func (b Build) Adopt(format raftlog.Version, create raftlog.Operation, tracked bool, copies []string) raftlog.Operation {
	create.Kind, create.Stage, create.Params, create.Builds = raftlog.OpAddIndex, uint64(b), []types.Value{types.BoolValue(tracked)}, ""
	for _, column := range copies {
		create.Params = append(create.Params, types.TextValue(column))
	}
	if !format.Has(raftlog.TreeWrites) {
		create.Kind = raftlog.OpAdoptIndex
	}
	return create
}

// tracking returns the builds that list the changed rows of some tables.
func tracking(conn *sqlite.Conn, tables ...string) ([]Build, error) {
	builds, err := trackedIn(conn, tables...)
	trees := treewriter.New(conn, nil, nil)
	for i := 0; err == nil && i < len(tables); i++ {
		var lists []string
		lists, err = trees.Lists(tables[i])
		for _, name := range lists {
			b, _ := buildNamed(name)
			builds = append(builds, b)
		}
	}
	return builds, err
}

// catchUpKeys is OpCatchUpKeys, and the last catching up of OpAddIndex for a plain index.
func (x *executor) catchUpKeys(op *raftlog.Operation) (err error) {
	b := Build(op.Stage)
	table, _, _ := sqlite.IndexTerms(op.SQL)
	_, unique := sqlite.IndexHead(op.SQL)
	trees := treewriter.Build{Table: table, List: b.changed(), Keys: b.tree(0), Unique: unique}
	var key []types.Value
	if op.Kind == raftlog.OpAddIndex {
		key, err = x.trees.CatchUpCopies(trees, textsOf(op.Params[1:]))
	} else {
		key, err = x.trees.CatchUp(trees, op.Params)
	}
	switch {
	case errors.Is(err, treewriter.ErrRefused):
		return ErrBuildLost
	case err == nil && key != nil:
		return violation.Duplicate(op.SQL, key)
	}
	return err
}

// addIndex is OpAddIndex.
func (x *executor) addIndex(op *raftlog.Operation) error {
	b := Build(op.Stage)
	if b == 0 {
		return x.conn.AddEmptyIndex(op.SQL)
	}
	if err := x.requireBuild(b); err != nil {
		return err
	}
	if len(op.Params) > 1 {
		if err := x.catchUpKeys(op); err != nil {
			return err
		}
	}
	spent := []string{b.parts()}
	if len(op.Params) > 0 && op.Params[0].Bool() {
		table, _, _ := sqlite.IndexTerms(op.SQL)
		if builds, err := tracking(x.conn, table); !slices.Contains(builds, b) {
			return cmp.Or(err, error(ErrBuildLost))
		}
		if left, err := x.conn.QueryInt64("SELECT 1 FROM " + b.changed() + " LIMIT 1"); left != 0 || err != nil {
			return cmp.Or(err, errOutdated)
		}
		spent = append(spent, b.changed())
	}
	if err := x.conn.UnlinkTables(spent); err != nil {
		return err
	}
	return x.conn.AdoptIndex(b.tree(0), op.SQL)
}

// spoilBuilds keeps the tracked builds of a table from ending well, before a change that their lists cannot follow. Locks
// allow that only for builds that have lost their client. If the table loses columns the triggers of format 7 go, for they may name them.
func (x *executor) spoilBuilds(table string, losesColumns bool) error {
	if err := x.trees.Spoil(table); err != nil {
		return err
	}
	builds, err := trackedIn(x.conn, table)
	for _, b := range builds {
		switch {
		case err != nil:
		case losesColumns:
			err = x.oldBuild(b).Untrack()
		default:
			err = x.conn.Exec("REPLACE INTO " + b.changed() + " (rid) VALUES ('')")
		}
	}
	return err
}

// Unfilled returns the operation which says that an inverted index may lack the rows from a rowid on, or with NULL none.
func Unfilled(index string, from types.Value) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpUnfilled, Params: []types.Value{types.TextValue(index), from}}
}
