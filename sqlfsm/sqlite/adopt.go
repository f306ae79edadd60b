package sqlite

import (
	"slices"

	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
)

// How a table becomes an index
//
// The tree of an index has its keys and the rowid. So has that of a table WITHOUT ROWID whose columns are these, and
// are all in its primary key. Such a table can be filled in many transactions, while SQLite does not use it for the rows
// that it is about. Then its row of sqlite_schema is made that of the index, and no page is copied.

// keyOrder returns how an index, or the primary key of a table WITHOUT ROWID, sorts by each key: a COLLATE clause and ASC or DESC.
func (c *Conn) keyOrder(name string) (order []string, err error) {
	s, err := c.Prepare(`SELECT 'COLLATE ' || coll || iif("desc", ' DESC', ' ASC') FROM pragma_index_xinfo(?1) WHERE key ORDER BY seqno`)
	if err != nil {
		return nil, err
	}
	defer s.Release()
	if err := s.Bind(1, types.TextValue(name)); err != nil {
		return nil, err
	}
	for {
		if row, err := s.Step(); err != nil || !row {
			return order, err
		}
		order = append(order, string(s.ColumnBytes(0)))
	}
}

// AllowNullKeys lets the statements that come next store NULL in the primary key of a table WITHOUT ROWID, as an index
// does. It lasts until the table is parsed again. integrity_check complains of such rows.
func (c *Conn) AllowNullKeys(table string) (there bool, err error) {
	const notNull = 0x0f // bits of Column
	found, err := c.find(findTable, table)
	if found == 0 {
		return false, err
	}
	t := at[lib.TTable](found)
	for i := range int(t.FnCol) {
		columnAt(t, i).F__ccgo8 &^= notNull
	}
	return true, nil
}

// AdoptIndex makes a table the index that a CREATE INDEX defines. That it has the right keys is for the caller to see to.
// After an error nothing has changed.
func (c *Conn) AdoptIndex(keys, definition string) error {
	return c.schema.redefine(func() error {
		stored, err := c.keyOrder(keys)
		if err != nil {
			return err
		}
		if err := c.turnIntoIndex(keys, definition); err != nil {
			return err
		}
		name, _ := IndexHead(definition)
		order, err := c.keyOrder(name)
		if err == nil && (len(stored) == 0 || !slices.Equal(order, stored[:len(stored)-1])) {
			err = definitionError("the keys are in another order than those of the index: " + keys)
		}
		return err
	})
}

// AddEmptyIndex is CREATE INDEX, but the index gets no entries.
func (c *Conn) AddEmptyIndex(definition string) error {
	const keys = "polyreme_no_keys"
	return c.schema.redefine(func() error {
		if err := c.Exec("CREATE TABLE " + keys + " (k PRIMARY KEY) WITHOUT ROWID"); err != nil {
			return err
		}
		return c.turnIntoIndex(keys, definition)
	})
}

func (c *Conn) turnIntoIndex(keys, definition string) error {
	table, _, _ := IndexTerms(definition)
	name, _ := IndexHead(definition)
	c.schema.alters(keys)
	c.schema.alters(table)
	cookie, err := c.schema.write("UPDATE sqlite_schema SET rowid = (SELECT max(rowid) + 1 FROM sqlite_schema), "+
		"type = 'index', name = ?2, tbl_name = ?3, sql = ?4 WHERE type = 'table' AND name = ?1", keys, name, table, definition)
	if err != nil {
		return err
	}
	return c.schema.parseAgain(map[string]bool{keys: true, table: true}, cookie)
}

// Triggers returns the names of those of a table, sorted.
func (c *Conn) Triggers(table string) (names []string, err error) {
	found, err := c.find(findTable, table)
	if found == 0 {
		return nil, err
	}
	for p := at[lib.TTable](found).FpTrigger; p != 0; p = at[lib.TTrigger](p).FpNext {
		name := at[lib.TTrigger](p).FzName
		names = append(names, string(view(name, cLength(name))))
	}
	slices.Sort(names)
	return names, nil
}
