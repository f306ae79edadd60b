package legacy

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

// IndexBuild is one such build.
type IndexBuild struct {
	*Executor
	// Name begins the names of its triggers. The others are those of its tables.
	Name, Keys, Parts, Changed string
	// Untracked tells that writes fire no triggers any more.
	Untracked bool
	// Lost is the error for a build that cannot end well.
	Lost error
}

// Tracking returns the names of the builds whose triggers on a table note the rows that change.
func Tracking(conn *sqlite.Conn, table string) (builds []string, err error) {
	triggers, err := conn.Triggers(table)
	for _, trigger := range triggers {
		if name, ok := strings.CutSuffix(trigger, trackers[0]); ok {
			builds = append(builds, name)
		}
	}
	return builds, err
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

// Apply is OpFillIndex, OpCatchUpIndex and OpAdoptIndex.
func (b IndexBuild) Apply(op *raftlog.Operation, result *raftlog.StatementResult) (err error) {
	keys, err := b.keysOf()
	if err != nil {
		return err
	}
	switch i := parseIndex(op.SQL); {
	case op.Kind == raftlog.OpFillIndex && len(op.Params) >= max(op.Sets, 1):
		return b.fillIndex(keys, op.Params, len(op.Params)/max(op.Sets, 1), result)
	case len(op.Params) != 1 || len(i.terms) == 0:
	case op.Kind == raftlog.OpCatchUpIndex:
		result.Changed, err = b.catchUp(keys, i, op.Params[0].Int64())
		return err
	case op.Kind == raftlog.OpAdoptIndex:
		return b.adopt(keys, i, op)
	}
	return pgerr.New(pgerr.ProtocolViolation, "an operation of an index build is malformed")
}

// keysOf returns the table that has the keys of a build, and lets the next statements store NULL in it.
func (b IndexBuild) keysOf() (table string, err error) {
	for _, table := range [...]string{b.Keys, b.Name} { // The second is that of format 6.
		if there, err := b.Conn.AllowNullKeys(table); there || err != nil {
			return table, err
		}
	}
	return "", b.Lost
}

// whereKey is what follows SELECT or DELETE for a key of so many values in a table of keys, and its rowid.
func whereKey(keys string, values int) string {
	return " FROM " + keys + " WHERE " + repeated("k# IS ?#", values, " AND ") + " AND rid = ?" + strconv.Itoa(values+1)
}

// catchUp brings the keys of up to so many changed rows up to date, or of all for a negative number.
func (b IndexBuild) catchUp(keys string, i newIndex, most int64) (rows int64, err error) {
	if builds, err := Tracking(b.Conn, i.table); err != nil {
		return 0, err
	} else if !slices.Contains(builds, b.Name) || b.Untracked {
		return 0, b.Lost
	}
	conn, n := b.Conn, len(i.terms)
	next, forget := "SELECT * FROM "+b.Changed+" ORDER BY rid LIMIT 1", "DELETE FROM "+b.Changed+" WHERE rid = ?1"
	remove, present, insert := "DELETE"+whereKey(keys, n), i.query("rowid = ?1"), "INSERT INTO "+keys+" VALUES ("+repeated("?#", n+1, ", ")+")"
	taken := "SELECT 1 FROM " + keys + " AS k WHERE " + repeated("k# = ?#", n, " AND ") +
		" AND NOT EXISTS (SELECT 1 FROM " + b.Changed + " AS c WHERE c.rid = k.rid)"
	for ; rows != most; rows++ {
		old, err := conn.QueryRow(next)
		if old == nil {
			return rows, err
		} else if old[n].Kind != types.Int { // The table has been emptied.
			return rows, b.Lost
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
func (b IndexBuild) adopt(keys string, i newIndex, op *raftlog.Operation) error {
	if op.Params[0].Bool() {
		if _, err := b.catchUp(keys, i, -1); err != nil {
			return err
		}
		if err := b.Untrack(b.Changed); err != nil {
			return err
		}
		if _, err := b.Conn.AllowNullKeys(keys); err != nil {
			return err
		}
	}
	for _, end := range [...]string{"min", "max"} {
		key, err := b.Conn.QueryRow(i.query("rowid = (SELECT " + end + "(rowid) FROM " + i.table + ")"))
		if err != nil {
			return err
		} else if key == nil {
			continue
		}
		if found, err := b.Conn.QueryRow("SELECT 1"+whereKey(keys, len(i.terms)), key...); err != nil {
			return err
		} else if found == nil {
			return b.Lost
		}
	}
	if keys == b.Keys {
		if err := b.Conn.UnlinkTables([]string{b.Parts}); err != nil {
			return err
		}
	}
	return b.Conn.AdoptIndex(keys, op.SQL)
}

// Untrack drops the triggers of a build and some of its tables, as far as they are there.
func (b IndexBuild) Untrack(tables ...string) error {
	for _, t := range trackers {
		if err := b.Conn.Exec("DROP TRIGGER IF EXISTS " + b.Name + t); err != nil {
			return err
		}
	}
	for _, table := range tables {
		there, err := b.Conn.HasTable(table)
		if there {
			err = b.Conn.UnlinkTables([]string{table})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// fillValuesMax is how many values one statement of fillIndex stores.
const fillValuesMax = 200

// fillIndex stores keys that are in order, of so many values each. A statement takes several: within it SQLite stays at the end of the tree,
// and does not search that for each.
func (b IndexBuild) fillIndex(table string, keys []types.Value, width int, result *raftlog.StatementResult) error {
	for _, rows := range []int{max(1, fillValuesMax/width), 1} {
		sets := len(keys) / (rows * width)
		if sets == 0 {
			continue
		}
		sql := "INSERT INTO " + table + " VALUES " + repeated("("+repeated("?", width, ", ")+")", rows, ", ")
		if err := b.run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: sql, Params: keys[:sets*rows*width], Sets: sets}, result); err != nil {
			return err
		}
		keys = keys[sets*rows*width:]
	}
	if len(keys) > 0 {
		return pgerr.New(pgerr.ProtocolViolation, "an operation of an index build is malformed")
	}
	return nil
}
