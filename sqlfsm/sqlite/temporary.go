package sqlite

import (
	"slices"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/sqlfsm/spill"
)

// Temporary files
//
// SQLite's sorter and its transient tables (DISTINCT, UNION, IN, windows, materialized sub-queries, transient indexes) stay in
// memory, unless a connection has a spill.Space. Then it gets a VFS of its own, whose files without a name are those of the space.
//
// A failure of such a file is SQLITE_ERROR to SQLite. For SQLITE_FULL and SQLITE_IOERR it would end the transaction, and with it
// the snapshot.

// temporary is what a connection has for that.
type temporary struct {
	space *spill.Space
	files []*spill.File // by cFile.place; nil where one was closed
	vfs   uintptr       // a temporaryVFS, once the connection has had a space
}

// temporaryVFS is C memory that lives as long as the connection.
type temporaryVFS struct {
	vfs     lib.Tsqlite3_vfs
	methods lib.Tsqlite3_io_methods
}

type cFile struct {
	base  lib.Tsqlite3_file
	place int32
	fault int32 // the result code of its failures
}

// Values of PRAGMA temp_store.
const (
	tempStoreFile   = 1
	tempStoreMemory = 2
)

// transientKiB is the cache that SQLite gives a transient table.
const transientKiB = -lib.SQLITE_DEFAULT_CACHE_SIZE

// SpillTo has the statements that begin from now on keep in a space what takes more memory than that allows, though a sort has at least
// 1 MB and a transient table 2. With nil, under which no earlier statement may go on, they keep all in memory.
func (c *Conn) SpillTo(space *spill.Space) {
	db := at[lib.Tsqlite3](c.db)
	c.meter.Memory = space.Memory()
	if c.temporary.space, db.Ftemp_store = space, tempStoreMemory; space == nil {
		return
	}
	if c.temporary.vfs == 0 {
		c.ownVFS()
	}
	db.Ftemp_store = tempStoreFile
	at[lib.TSchema](at[lib.TDb](db.FaDb).FpSchema).Fcache_size = -c.temporary.kiB() // from which the sorter takes its size, and nobody else
}

// SpillSpace returns what SpillTo was given.
func (c *Conn) SpillSpace() *spill.Space { return c.temporary.space }

func (t *temporary) kiB() int32 { return int32(max(t.space.SortBytes>>10, 1)) }

func (c *Conn) ownVFS() {
	db, t := at[lib.Tsqlite3](c.db), &c.temporary
	t.vfs = libc.Xcalloc(c.tls, 1, libc.Tsize_t(unsafe.Sizeof(temporaryVFS{})))
	c.blocks = append(c.blocks, t.vfs)
	own, usual := at[temporaryVFS](t.vfs), db.FpVfs
	own.vfs, own.methods = *at[lib.Tsqlite3_vfs](usual), c.temporaryMethods()
	openNamed := callable[func(*libc.TLS, uintptr, uintptr, uintptr, int32, uintptr) int32](own.vfs.FxOpen)
	own.vfs.FxOpen = kept(c, func(tls *libc.TLS, _, name, file uintptr, flags int32, outFlags uintptr) int32 {
		space, fault := t.space, int32(lib.SQLITE_ERROR)
		if flags&(lib.SQLITE_OPEN_SUBJOURNAL|lib.SQLITE_OPEN_TEMP_JOURNAL) != 0 && c.overlay != nil { // a write that fails for it cannot be taken back alone
			space, fault = c.overlay.space, lib.SQLITE_INTERRUPT
		}
		if name != 0 || space == nil {
			return openNamed(tls, usual, name, file, flags, outFlags)
		}
		if outFlags != 0 {
			*at[int32](outFlags) = flags
		}
		at[cFile](file).fault = fault
		return c.openTemporary(space, file)
	})
	db.FpVfs = t.vfs
}

// kept returns a function pointer that is valid as long as the connection.
func kept[F any](c *Conn, f F) uintptr {
	c.keep = append(c.keep, f)
	return funcPointer(f)
}

func (c *Conn) openTemporary(space *spill.Space, address uintptr) int32 {
	t, file := &c.temporary, at[cFile](address)
	file.base.FpMethods = 0
	f, err := space.Create()
	if err != nil {
		return c.temporaryResult(address, err)
	}
	place := slices.Index(t.files, nil)
	if place < 0 {
		place, t.files = len(t.files), append(t.files, nil)
	}
	t.files[place], file.place, file.base.FpMethods = f, int32(place), t.vfs+unsafe.Offsetof(temporaryVFS{}.methods)
	c.growTransients()
	return lib.SQLITE_OK
}

// growTransients gives the transient tables of the running statement the memory that the space allows. SQLite has no setting for
// that, so the progress handler does it, and at the latest the opening of a file.
func (c *Conn) growTransients() {
	const isEphemeral = 1 // a bit of VdbeCursor
	if c.current == nil || c.temporary.space == nil || c.temporary.kiB() <= transientKiB {
		return
	}
	v := at[lib.TVdbe](c.current.p)
	for _, p := range unsafe.Slice(at[uintptr](v.FapCsr), v.FnCursor) {
		if cu := at[lib.TVdbeCursor](p); p != 0 && cu.FeCurType == lib.CURTYPE_BTREE && cu.F__ccgo8&isEphemeral != 0 && cu.Fub.FpBtx != 0 {
			setCacheSize(c.tls, cu.Fub.FpBtx, -c.temporary.kiB())
		}
	}
}

func (c *Conn) temporaryResult(file uintptr, err error) int32 {
	if err == nil {
		return lib.SQLITE_OK
	}
	if c.fault = err; at[cFile](file).fault == lib.SQLITE_INTERRUPT {
		c.overlay.failure = err
	}
	return at[cFile](file).fault
}

// temporaryMethods are those of a file that nobody else has, and that need not survive.
func (c *Conn) temporaryMethods() lib.Tsqlite3_io_methods {
	t := &c.temporary
	of := func(file uintptr) *spill.File { return t.files[at[cFile](file).place] }
	nothing := kept(c, func(*libc.TLS, uintptr, int32) int32 { return lib.SQLITE_OK })
	zero := kept(c, func(*libc.TLS, uintptr) int32 { return 0 })
	return lib.Tsqlite3_io_methods{
		FiVersion: 1, FxSync: nothing, FxLock: nothing, FxUnlock: nothing, FxSectorSize: zero, FxDeviceCharacteristics: zero,
		FxClose: kept(c, func(_ *libc.TLS, file uintptr) int32 {
			of(file).Close()
			t.files[at[cFile](file).place] = nil
			return lib.SQLITE_OK
		}),
		FxRead: kept(c, func(_ *libc.TLS, file, p uintptr, n int32, offset int64) int32 {
			read, err := of(file).ReadAt(view(p, int(n)), offset)
			if err == nil && read < int(n) {
				clear(view(p, int(n))[read:])
				return lib.SQLITE_IOERR_SHORT_READ
			}
			return c.temporaryResult(file, err)
		}),
		FxWrite: kept(c, func(_ *libc.TLS, file, p uintptr, n int32, offset int64) int32 {
			return c.temporaryResult(file, of(file).WriteAt(view(p, int(n)), offset))
		}),
		FxTruncate: kept(c, func(_ *libc.TLS, file uintptr, size int64) int32 {
			return c.temporaryResult(file, of(file).Truncate(size))
		}),
		FxFileSize: kept(c, func(_ *libc.TLS, file, size uintptr) int32 {
			*at[int64](size) = of(file).Size()
			return lib.SQLITE_OK
		}),
		FxCheckReservedLock: kept(c, func(_ *libc.TLS, _, reserved uintptr) int32 {
			*at[int32](reserved) = 0
			return lib.SQLITE_OK
		}),
		FxFileControl: kept(c, func(*libc.TLS, uintptr, int32, uintptr) int32 { return lib.SQLITE_NOTFOUND }),
	}
}
