package sqlfsm

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/violation"
)

// Index builds up to format 7
//
// SQLite's triggers fill the list of a tracked build with the old keys, and apply computes the present ones by SQL.

// trackers end the names of the triggers of a tracked build.
var trackers = [...]string{"_delete", "_update", "_updated", "_inserted"}

// trackedIn returns the builds whose triggers on some tables note the rows that change.
func trackedIn(conn *sqlite.Conn, tables ...string) (builds []Build, err error) {
	for _, table := range tables {
		triggers, err := conn.Triggers(table)
		if err != nil {
			return nil, err
		}
		for _, name := range triggers {
			if b, ok := buildNamed(name); ok && name == b.name()+trackers[0] {
				builds = append(builds, b)
			}
		}
	}
	return builds, nil
}

// newIndex is an index that is being built. Its terms and its predicate are SQL.
type newIndex struct {
	definition, table, where string
	terms                    []string
	unique                   bool
}

func parseIndex(definition string) newIndex {
	table, terms, where := sqlite.IndexTerms(definition)
	_, unique := sqlite.IndexHead(definition)
	return newIndex{definition, table, where, terms, unique}
}

// query gives the keys and then the rowid of the rows that the index has and that meet a condition.
func (i newIndex) query(condition string) string {
	if i.where != "" {
		condition += " AND (" + i.where + ")"
	}
	return "SELECT " + strings.Join(i.terms, ", ") + ", rowid FROM " + i.table + " NOT INDEXED WHERE " + condition
}

// repeated joins n copies of a text, in which # stands for 1 to n.
func repeated(text string, n int, separator string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.ReplaceAll(text, "#", strconv.Itoa(i+1))
	}
	return strings.Join(items, separator)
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
	return "", ErrBuildLost
}

// whereKey is what follows SELECT or DELETE for a key of so many values in a table of keys, and its rowid.
func whereKey(keys string, values int) string {
	return " FROM " + keys + " WHERE " + repeated("k# IS ?#", values, " AND ") + " AND rid = ?" + strconv.Itoa(values+1)
}

// catchUp brings the keys of up to so many changed rows up to date, or of all for a negative number.
func (x *executor) catchUp(b Build, keys string, i newIndex, most int64) (rows int64, err error) {
	if builds, err := trackedIn(x.conn, i.table); err != nil {
		return 0, err
	} else if !slices.Contains(builds, b) || x.marksRowIDs { // The writes of format 8 fire no triggers.
		return 0, ErrBuildLost
	}
	conn, n := x.conn, len(i.terms)
	next, forget := "SELECT * FROM "+b.changed()+" ORDER BY rid LIMIT 1", "DELETE FROM "+b.changed()+" WHERE rid = ?1"
	remove, present, insert := "DELETE"+whereKey(keys, n), i.query("rowid = ?1"), "INSERT INTO "+keys+" VALUES ("+repeated("?#", n+1, ", ")+")"
	taken := "SELECT 1 FROM " + keys + " AS k WHERE " + repeated("k# = ?#", n, " AND ") +
		" AND NOT EXISTS (SELECT 1 FROM " + b.changed() + " AS c WHERE c.rid = k.rid)"
	for ; rows != most; rows++ {
		old, err := conn.QueryRow(next)
		if old == nil {
			return rows, err
		} else if old[n].Kind != types.Int { // spoilBuilds
			return rows, ErrBuildLost
		}
		if err := errors.Join(conn.Run(remove, old...), conn.Run(forget, old[n])); err != nil {
			return rows, err
		}
		key, err := conn.QueryRow(present, old[n])
		if err != nil {
			return rows, err
		} else if key == nil {
			continue
		}
		if i.unique {
			if other, err := conn.QueryRow(taken, key[:n]...); err != nil {
				return rows, err
			} else if other != nil {
				return rows, violation.Duplicate(i.definition, key)
			}
		}
		if err := conn.Run(insert, key...); err != nil {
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
		key, err := x.conn.QueryRow(i.query("rowid = (SELECT " + end + "(rowid) FROM " + i.table + ")"))
		if err != nil {
			return err
		} else if key == nil {
			continue
		}
		if found, err := x.conn.QueryRow("SELECT 1"+whereKey(keys, len(i.terms)), key...); err != nil {
			return err
		} else if found == nil {
			return ErrBuildLost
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
		if err := x.conn.Exec("DROP TRIGGER IF EXISTS " + b.name() + t); err != nil {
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
