package sqlite

import (
	"math"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/sqlfsm/spill"
)

// A session's local database
//
// The temporary tables that only their session knows are in a second database of SQLite, which a workspace attaches. Its file is a
// spill.Draft, so each workspace changes a version of its own, and nothing is ever committed by SQLite. Names need no prefix, since no
// table is in both databases.
//
// The code of this package that changes definitions, or reads pages, knows only the main database. OnLocal lets the two change
// places while such code runs.

const (
	localName  = "local"
	localPlace = 2 // among the databases of a connection, after main and temp
)

// local is what a connection has for that.
type local struct {
	draft   *spill.Draft // nil while no database is attached
	count   uint32       // how many pages the file had when it was attached
	methods uintptr      // of its file, once the connection has had one
	// generation is that of the next local schema. It is negative, so that a statement which was prepared within OnLocal
	// never fits the main schema, or a later local one.
	generation int32
}

func (c *Conn) database(place int) *lib.TDb {
	return at[lib.TDb](at[lib.Tsqlite3](c.db).FaDb + uintptr(place)*unsafe.Sizeof(lib.TDb{}))
}

func (c *Conn) localPager() *lib.TPager {
	return at[lib.TPager](at[lib.TBtShared](at[lib.TBtree](c.database(localPlace).FpBt).FpBt).FpPager)
}

// HasLocal tells whether a local database is attached.
func (c *Conn) HasLocal() bool { return c.local.draft != nil }

// AttachLocal gives the workspace a draft of some pages as its local database, until its transaction ends. After an error the workspace can
// only be ended.
func (o *Overlay) AttachLocal(pages *spill.Pages) error {
	c, l := o.conn, &o.conn.local
	if err := c.openLocal(); err != nil {
		return err
	}
	l.draft, l.count = pages.Draft(), pages.Count()
	if l.methods == 0 {
		l.methods, l.generation = c.localMethods(), math.MinInt32
	}
	pager, own := c.localPager(), c.database(localPlace)
	at[lib.Tsqlite3_file](pager.Ffd).FpMethods = l.methods // SQLite would create a file when it first needs one
	pager.FdbSize, pager.FdbFileSize = l.count, l.count
	setCacheSize(c.tls, own.FpBt, -int32(min(l.draft.MemoryBytes()>>10, math.MaxInt32)))
	schema := at[lib.TSchema](own.FpSchema)
	schema.Fcache_size, schema.FiGeneration = c.schema.parsed().Fcache_size, l.generation
	at[lib.Tsqlite3](c.db).FmDbFlags &^= lib.DBFLAG_SchemaKnownOk
	rc := beginTree(c.tls, own.FpBt, 0, 0) // The executor's cursors need a transaction.
	if message := at[uintptr](c.scratch); rc == lib.SQLITE_OK {
		*message = 0
		rc = parseSchemas(c.tls, c.db, c.scratch)
		freeOfConnection(c.tls, c.db, *message)
	}
	if rc != lib.SQLITE_OK {
		return c.fail(rc)
	}
	return nil
}

// openLocal does what ATTACH of a nameless file does, but reads nothing yet.
func (c *Conn) openLocal() error {
	const flags = lib.SQLITE_OPEN_READWRITE | lib.SQLITE_OPEN_CREATE | lib.SQLITE_OPEN_TEMP_DB
	if c.temporary.vfs == 0 {
		c.ownVFS() // for its journals
	}
	db, size := at[lib.Tsqlite3](c.db), unsafe.Sizeof(lib.TDb{})
	list, name := allocateForConnection(c.tls, c.db, uint64((localPlace+1)*size)), allocateForConnection(c.tls, c.db, uint64(len(localName)+1))
	own, store := at[lib.TDb](list+localPlace*size), db.Ftemp_store
	if db.Ftemp_store = tempStoreFile; list != 0 && name != 0 && openTree(c.tls, db.FpVfs, 0, c.db, c.scratch, 0, flags) == lib.SQLITE_OK {
		own.FpBt = *at[uintptr](c.scratch)
		if own.FpSchema = schemaOf(c.tls, c.db, own.FpBt); own.FpSchema == 0 {
			closeTree(c.tls, own.FpBt)
		}
	}
	if db.Ftemp_store = store; list == 0 || own.FpSchema == 0 {
		freeOfConnection(c.tls, c.db, list)
		freeOfConnection(c.tls, c.db, name)
		return errNoMemory
	}
	copy(view(name, len(localName)), localName)
	copy(view(list, int(localPlace*size)), view(db.FaDb, int(localPlace*size)))
	own.FzDbSName, own.Fsafety_level = name, lib.PAGER_SYNCHRONOUS_OFF
	db.FaDb, db.FnDb = list, localPlace+1
	return nil
}

// localMethods returns those of the file of the local database. A failure ends the transaction, and is no fault of the node.
func (c *Conn) localMethods() uintptr {
	address := libc.Xcalloc(c.tls, 1, libc.Tsize_t(unsafe.Sizeof(lib.Tsqlite3_io_methods{})))
	c.blocks = append(c.blocks, address)
	l, methods := &c.local, at[lib.Tsqlite3_io_methods](address)
	result := func(err error) int32 {
		if err == nil {
			return lib.SQLITE_OK
		}
		c.fault, c.overlay.failure = err, err
		return lib.SQLITE_INTERRUPT
	}
	*methods = at[temporaryVFS](c.temporary.vfs).methods
	methods.FxClose = kept(c, func(*libc.TLS, uintptr) int32 { return lib.SQLITE_OK })
	methods.FxTruncate = kept(c, func(*libc.TLS, uintptr, int64) int32 { return lib.SQLITE_OK })
	methods.FxRead = kept(c, func(_ *libc.TLS, _, p uintptr, n int32, offset int64) int32 {
		return result(l.draft.Read(uint32(offset/PageSize), int(offset%PageSize), view(p, int(n))))
	})
	methods.FxWrite = kept(c, func(_ *libc.TLS, _, p uintptr, n int32, offset int64) int32 {
		return result(l.draft.Write(uint32(offset/PageSize), view(p, int(n))))
	})
	methods.FxFileSize = kept(c, func(_ *libc.TLS, _, size uintptr) int32 {
		*at[int64](size) = int64(l.count) * PageSize
		return lib.SQLITE_OK
	})
	return address
}

// OnLocal runs f while the local database has the place of the main one.
func (c *Conn) OnLocal(f func() error) error {
	swap := func() {
		main, own := c.database(0), c.database(localPlace)
		main.FpBt, own.FpBt, main.FpSchema, own.FpSchema = own.FpBt, main.FpBt, own.FpSchema, main.FpSchema
	}
	defer func(was schema) { c.schema = was }(c.schema)
	c.schema.altered = nil
	swap()
	defer c.rehomeModules()
	defer swap()
	return f()
}

// rehomeModules gives the main schema the tables of table-valued functions. SQLite makes such a table when the function is first
// used, in the schema that is the main one then, and keeps it for as long as the connection.
func (c *Conn) rehomeModules() {
	for p := at[lib.Tsqlite3](c.db).FaModule.Ffirst; p != 0; p = at[lib.THashElem](p).Fnext {
		if table := at[lib.TModule](at[lib.THashElem](p).Fdata).FpEpoTab; table != 0 {
			at[lib.TTable](table).FpSchema = c.database(0).FpSchema
		}
	}
}

// SchemaTable returns the name of the sqlite_schema that has a table or an index.
func (c *Conn) SchemaTable(name string) string {
	table := c.tableNamed(name)
	if index := c.indexNamed(name); index != nil {
		table = at[lib.TTable](index.FpTable)
	}
	if table != nil && c.treeOf(table) != c.tree() {
		return localName + ".sqlite_schema"
	}
	return "sqlite_schema"
}

// SchemaTables returns an item of FROM with the rows of sqlite_schema of both databases.
func (c *Conn) SchemaTables() string {
	if !c.HasLocal() {
		return "sqlite_schema"
	}
	return "(SELECT * FROM main.sqlite_schema UNION ALL SELECT * FROM " + localName + ".sqlite_schema)"
}

// treeOf returns the b-tree of the database that has a table.
func (c *Conn) treeOf(table *lib.TTable) uintptr {
	if c.HasLocal() && table.FpSchema == c.database(localPlace).FpSchema {
		return c.database(localPlace).FpBt
	}
	return c.tree()
}

// SealLocal returns the content that the local database has now.
func (c *Conn) SealLocal() (*spill.Draft, error) {
	if err := c.writeLocal(c.local.draft); err != nil {
		return nil, err
	}
	return c.local.draft.Seal(c.localPager().FdbSize), nil
}

// writeLocal gives a draft the changed pages that the cache of the local database has.
func (c *Conn) writeLocal(to *spill.Draft) error {
	for p := range dirtyPages(c.localPager()) {
		if err := to.Write(p.Fpgno-1, view(p.FpData, PageSize)); err != nil {
			return err
		}
	}
	return nil
}

// detachLocal closes the local database, if there is one. Unlike DETACH it leaves alone the statements that do not use it.
func (c *Conn) detachLocal() {
	if !c.HasLocal() {
		return
	}
	db, own := at[lib.Tsqlite3](c.db), c.database(localPlace)
	for p := db.FpVdbe; p != 0; p = at[lib.TVdbe](p).FpVNext {
		if v := at[lib.TVdbe](p); v.FbtreeMask&(1<<localPlace) != 0 {
			v.F__ccgo200 = v.F__ccgo200&^expiredMask | expiredNow
		}
	}
	if c.local.generation = at[lib.TSchema](own.FpSchema).FiGeneration + 1; c.local.generation > math.MinInt32/2 {
		c.local.generation = math.MinInt32
	}
	c.local.draft.Discard()
	closeTree(c.tls, own.FpBt)
	own.FpBt, own.FpSchema, c.local.draft = 0, 0, nil
	dropClosedDatabases(c.tls, c.db)
}

// dirtyPages yields the changed pages in the cache of a pager.
func dirtyPages(pager *lib.TPager) func(yield func(*lib.TPgHdr) bool) {
	return func(yield func(*lib.TPgHdr) bool) {
		for p := at[lib.TPCache](pager.FpPCache).FpDirty; p != 0 && yield(at[lib.TPgHdr](p)); {
			p = at[lib.TPgHdr](p).FpDirtyNext
		}
	}
}
