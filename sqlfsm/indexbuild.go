package sqlfsm

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// An index that is built in short entries (docs/decisions/0054)
//
// The client's node sorts the keys. They come in pieces, into the one tree of a build, and the
// entry of the statement makes the table of that tree the index (sqlite.Conn.AdoptIndex).
//
// Where the writers go on meanwhile the build is tracked. Before the keys are read, triggers begin to put each row that changes
// into a second table, with the key that it had until then. The sort leaves out the rows that are there. So this holds once
// all pieces have come: a row that is not in the second table has exactly its key in the first, and of a row that is, the first has
// at most that old key. Catching up takes rows out of the second table, and the statement's entry does so for the last of them.

func (b Build) changed() string { return b.name() + "_changed" }

// trackers are the triggers of a tracked build. Those before a change have the old key, those after it a row that had none.
var trackers = [...]struct{ name, when, row string }{
	{"_delete", "BEFORE DELETE", "old"}, {"_update", "BEFORE UPDATE", "old"}, {"_updated", "AFTER UPDATE", "new"}, {"_inserted", "AFTER INSERT", "new"},
}

// trackedIn returns the builds whose triggers on some tables note the rows that change.
func trackedIn(conn *sqlite.Conn, tables ...string) (builds []Build, err error) {
	for _, table := range tables {
		triggers, err := conn.Triggers(table)
		if err != nil {
			return nil, err
		}
		for _, name := range triggers {
			if b, ok := buildNamed(name); ok && name == b.name()+trackers[0].name {
				builds = append(builds, b)
			}
		}
	}
	return builds, nil
}

// newIndex is an index that is being built.
type newIndex struct {
	indexed
	name   string
	unique bool
}

func parseIndex(definition string) newIndex {
	table, terms, where := sqlite.IndexTerms(definition)
	name, unique := sqlite.IndexHead(definition)
	return newIndex{indexed{table, terms, where}, name, unique}
}

// query gives the keys and then the rowid of the rows that the index has and that meet a condition.
func (i newIndex) query(condition string) string {
	if i.where != "" {
		condition += " AND (" + i.where + ")"
	}
	return "SELECT " + strings.Join(i.terms, ", ") + ", rowid FROM " + i.table + " NOT INDEXED WHERE " + condition
}

// duplicate is the raw error for a key that is there twice.
func (i newIndex) duplicate(key []types.Value) error {
	return &pgerr.Error{
		Code: pgerr.UniqueViolation, Message: "UNIQUE constraint failed: index '" + i.name + "'", Schema: RawSchema,
		Constraint: i.name, Detail: string(raftlog.AppendValues(nil, key[:len(i.terms)])),
	}
}

// repeated joins n copies of a text, in which # stands for 1 to n.
func repeated(text string, n int, separator string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.ReplaceAll(text, "#", strconv.Itoa(i+1))
	}
	return strings.Join(items, separator)
}

// Track returns the operations that begin a tracked build of the index that a CREATE INDEX defines.
func (b Build) Track(definition string) []raftlog.Operation {
	i := parseIndex(definition)
	operations := []raftlog.Operation{{
		Kind: raftlog.OpExec, SQL: "CREATE TABLE " + b.changed() + " (" + repeated("k#", len(i.terms), ", ") + ", rid INTEGER PRIMARY KEY) WITHOUT ROWID",
	}}
	for _, t := range trackers {
		row := i.query("rowid = old.rowid")
		if t.row == "new" {
			row = "VALUES (" + strings.Repeat("NULL, ", len(i.terms)) + "new.rowid)"
		}
		operations = append(operations, raftlog.Operation{Kind: raftlog.OpExec, SQL: "CREATE TRIGGER " + b.name() + t.name + " " + t.when + " ON " + i.table +
			" WHEN NOT EXISTS (SELECT 1 FROM " + b.changed() + " WHERE rid = " + t.row + ".rowid) BEGIN INSERT INTO " + b.changed() + " " + row + "; END"})
	}
	return operations
}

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

// CatchUp returns the operation that brings the keys of up to so many changed rows up to date. It counts them.
func (b Build) CatchUp(definition string, rows int64) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpCatchUpIndex, Stage: uint64(b), SQL: definition, Params: []types.Value{types.IntValue(rows)}}
}

// Adopt returns the operation that takes the place of a CREATE INDEX.
func (b Build) Adopt(create raftlog.Operation, tracked bool) raftlog.Operation {
	create.Kind, create.Stage, create.Params, create.Builds = raftlog.OpAdoptIndex, uint64(b), []types.Value{types.BoolValue(tracked)}, ""
	return create
}

// Changed opens the list of the rows that a tracked build has to leave out. Its keys are their rowids.
func (b Build) Changed(trees storage.Snapshot) (storage.Cursor, error) {
	list := &storage.Tree{Name: b.changed(), Keys: make([]storage.Key, 1)}
	if !trees.Has(list) {
		return nil, errBuildLost
	}
	return trees.Open(list, storage.Fetching)
}

// queryRow returns the first row of a query, nil if there is none.
func queryRow(conn *sqlite.Conn, sql string, columns int, params ...types.Value) ([]types.Value, error) {
	stmt, err := conn.Prepare(sql)
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindAll(params); err != nil {
		return nil, err
	}
	return firstRow(stmt, columns)
}

// buildIndex is OpFillIndex, OpCatchUpIndex and OpAdoptIndex.
func (x *executor) buildIndex(op *raftlog.Operation, result *raftlog.StatementResult) (err error) {
	b := Build(op.Stage)
	keys, err := x.keysOf(b)
	if err != nil {
		return err
	}
	switch i := parseIndex(op.SQL); {
	case op.Kind == raftlog.OpFillIndex && len(op.Params) >= max(op.Sets, 1):
		return x.fillIndex(keys, op.Params, len(op.Params)/max(op.Sets, 1), result)
	case len(op.Params) != 1 || len(i.terms) == 0:
	case op.Kind == raftlog.OpCatchUpIndex:
		result.Changed, err = x.catchUp(b, keys, i, op.Params[0].Int64())
		return err
	case op.Kind == raftlog.OpAdoptIndex:
		return x.adopt(b, keys, i, op)
	}
	return pgerr.New(pgerr.ProtocolViolation, "an operation of an index build is malformed")
}

// keysOf returns the table that has the keys of a build, and lets the next statements store NULL in it.
func (x *executor) keysOf(b Build) (table string, err error) {
	for _, table := range [...]string{b.tree(0), b.name()} { // The second is that of format 6.
		if there, err := x.conn.AllowNullKeys(table); there || err != nil {
			return table, err
		}
	}
	return "", errBuildLost
}

// whereKey is what follows SELECT or DELETE for a key of so many values in a table of keys, and its rowid.
func whereKey(keys string, values int) string {
	return " FROM " + keys + " WHERE " + repeated("k# IS ?#", values, " AND ") + " AND rid = ?" + strconv.Itoa(values+1)
}

// catchUp brings the keys of up to so many changed rows up to date, or of all for a negative number.
func (x *executor) catchUp(b Build, keys string, i newIndex, most int64) (rows int64, err error) {
	if builds, err := trackedIn(x.conn, i.table); err != nil {
		return 0, err
	} else if !slices.Contains(builds, b) {
		return 0, errBuildLost
	}
	conn, n := x.conn, len(i.terms)
	next, forget := "SELECT * FROM "+b.changed()+" ORDER BY rid LIMIT 1", "DELETE FROM "+b.changed()+" WHERE rid = ?1"
	remove, present, insert := "DELETE"+whereKey(keys, n), i.query("rowid = ?1"), "INSERT INTO "+keys+" VALUES ("+repeated("?#", n+1, ", ")+")"
	taken := "SELECT 1 FROM " + keys + " AS k WHERE " + repeated("k# = ?#", n, " AND ") +
		" AND NOT EXISTS (SELECT 1 FROM " + b.changed() + " AS c WHERE c.rid = k.rid)"
	for ; rows != most; rows++ {
		old, err := queryRow(conn, next, n+1)
		if old == nil {
			return rows, err
		} else if old[n].Kind != types.Int { // spoilBuilds
			return rows, errBuildLost
		}
		if err := errors.Join(runWith(conn, remove, old...), runWith(conn, forget, old[n])); err != nil {
			return rows, err
		}
		key, err := queryRow(conn, present, n+1, old[n])
		if err != nil {
			return rows, err
		} else if key == nil {
			continue
		}
		if i.unique {
			if other, err := queryRow(conn, taken, 1, key[:n]...); err != nil {
				return rows, err
			} else if other != nil {
				return rows, i.duplicate(key)
			}
		}
		if err := runWith(conn, insert, key...); err != nil {
			return rows, err
		}
	}
	return rows, nil
}

// adopt is OpAdoptIndex. The conditions of its entry say that the keys are right. As a net beneath these it looks for the
// keys of the first and the last row, which would show other values in a new column, or other numbers of new rows.
func (x *executor) adopt(b Build, keys string, i newIndex, op *raftlog.Operation) error {
	if op.Params[0].Bool() {
		if _, err := x.catchUp(b, keys, i, -1); err != nil {
			return err
		}
		if err := x.untrack(b, b.changed()); err != nil {
			return err
		}
		if _, err := x.conn.AllowNullKeys(keys); err != nil {
			return err
		}
	}
	for _, end := range [...]string{"min", "max"} {
		key, err := queryRow(x.conn, i.query("rowid = (SELECT "+end+"(rowid) FROM "+i.table+")"), len(i.terms)+1)
		if err != nil {
			return err
		} else if key == nil {
			continue
		}
		if found, err := queryRow(x.conn, "SELECT 1"+whereKey(keys, len(i.terms)), 1, key...); err != nil {
			return err
		} else if found == nil {
			return errBuildLost
		}
	}
	if keys == b.tree(0) {
		if err := x.conn.UnlinkTables([]string{b.parts()}); err != nil {
			return err
		}
	}
	return x.conn.AdoptIndex(keys, op.SQL)
}

// untrack drops the triggers of a build and some of its tables, as far as they are there.
func (x *executor) untrack(b Build, tables ...string) error {
	for _, t := range trackers {
		if err := x.conn.Exec("DROP TRIGGER IF EXISTS " + b.name() + t.name); err != nil {
			return err
		}
	}
	for _, table := range tables {
		there, err := x.conn.HasTable(table)
		if there {
			err = x.conn.UnlinkTables([]string{table})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// spoilBuilds keeps the tracked builds of a table from ending well, before a change that their triggers cannot follow. Locks
// allow that only for builds that have lost their client. If the table loses columns the triggers go, for they may name them.
func (x *executor) spoilBuilds(table string, losesColumns bool) error {
	builds, err := trackedIn(x.conn, table)
	for _, b := range builds {
		switch {
		case err != nil:
		case losesColumns:
			err = x.untrack(b)
		default:
			err = x.conn.Exec("REPLACE INTO " + b.changed() + " (rid) VALUES ('')")
		}
	}
	return err
}
