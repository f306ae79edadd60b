package sqlite

import (
	lib "modernc.org/sqlite/lib"
)

// Foreign keys where rows change as they did elsewhere
//
// SQLite compiles a foreign key into the statements that write to its tables: at the child a
// count of the keys that are not there, at the parent a program for its action. Both are
// wanted otherwise where a table gets rows that a statement has changed before, in another
// place. What the actions did is among these rows, and only when all are written can it be
// said whether each key is there.
//
// SQLite has flags for both. But it looks at the one for actions only before it makes their
// programs, and keeps these with the schema. So they are taken away as well, for as long as
// statements of that kind run.

// LeaveForeignKeys has the foreign keys that refer to a table not act, and violations of all
// foreign keys counted up to the end of the transaction (DeferredForeignKeys), until done is
// called. Statements prepared meanwhile must have texts that no others have.
func (c *Conn) LeaveForeignKeys(table string) (done func(), err error) {
	keys, err := c.referring(table)
	if err != nil {
		return nil, err
	}
	schema := c.schema.parsed()
	generation := schema.FiGeneration
	programs := make([][2]uintptr, len(keys))
	for i, key := range keys {
		programs[i], at[lib.TFKey](key).FapTrigger = at[lib.TFKey](key).FapTrigger, [2]uintptr{}
	}
	const flags = lib.SQLITE_FkNoAction | lib.SQLITE_DeferFKs
	before := at[lib.Tsqlite3](c.db).Fflags & flags
	at[lib.Tsqlite3](c.db).Fflags |= flags
	return func() {
		db := at[lib.Tsqlite3](c.db)
		db.Fflags = db.Fflags&^flags | before
		if c.schema.parsed() != schema || schema.FiGeneration != generation {
			return // parsed anew: the keys are others
		}
		for i, key := range keys {
			at[lib.TFKey](key).FapTrigger = programs[i]
		}
	}, nil
}

// DeferredForeignKeys reports whether SQLite counts violations of foreign keys that are checked at the end of the
// open transaction.
func (c *Conn) DeferredForeignKeys() bool {
	db := at[lib.Tsqlite3](c.db)
	return db.FnDeferredCons > 0 || db.FnDeferredImmCons > 0
}

// ForgiveForeignKeys sets that count to zero. SQLite counts up and down as rows change, and keeps what it has counted
// for a constraint that is dropped.
func (c *Conn) ForgiveForeignKeys() {
	db := at[lib.Tsqlite3](c.db)
	db.FnDeferredCons, db.FnDeferredImmCons = 0, 0
}

// DeclaredDeferred tells of each foreign key of a table whether it is INITIALLY DEFERRED, by its id in PRAGMA foreign_key_list.
func (c *Conn) DeclaredDeferred(table string) (deferred []bool, err error) {
	found, err := c.parsedTable(table)
	if err != nil {
		return nil, err
	}
	for key := at[lib.TTable](found).Fu.Ftab.FpFKey; key != 0; key = at[lib.TFKey](key).FpNextFrom {
		deferred = append(deferred, at[lib.TFKey](key).FisDeferred != 0)
	}
	return deferred, nil
}

// referring returns the foreign keys that refer to a table, as SQLite has them in memory.
func (c *Conn) referring(table string) (keys []uintptr, err error) {
	found, err := c.parsedTable(table)
	if err != nil {
		return nil, err
	}
	for key := keysTo(c.tls, found); key != 0; key = at[lib.TFKey](key).FpNextTo {
		keys = append(keys, key)
	}
	return keys, nil
}

// parsedTable returns a table of the parsed schema.
func (c *Conn) parsedTable(table string) (uintptr, error) {
	if found := c.lookUp(table, findTable); found != 0 {
		return found, nil
	}
	s, err := c.Prepare("SELECT 1 FROM " + Quote(table)) // the schema is not parsed yet
	if err != nil {
		return 0, err
	}
	s.Close() // from the cache it would parse nothing the next time
	if found := c.lookUp(table, findTable); found != 0 {
		return found, nil
	}
	return 0, definitionError("no such table: " + table)
}
