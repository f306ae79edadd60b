package sqlite

import (
	"slices"
	"strconv"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/raftlog/atrest"
)

// Encrypted files
//
// A connection with Config.Key has a VFS of its own, which encrypts the database file and the WAL. It lies below
// PageSums and walBuffer, so these see plain bytes, as SQLite does.
//
// SQLite writes whole blocks of the layouts atrest.Pages and atrest.WAL, so no write touches a byte that an earlier
// commit depends on. A write that a power cut tears garbles its block. In the WAL that fails the frame's checksum, and
// ends the log there. In the database file it is a page that the WAL still has. A write of a part of a block would break
// this argument, and is refused.
//
// The only other file with a name is the rollback journal while a new database gets its WAL. It has no page.

// encryptingVFS is C memory that lives as long as the connection.
type encryptingVFS struct {
	vfs           lib.Tsqlite3_vfs
	database, wal lib.Tsqlite3_io_methods
}

// registerEncryptingVFS puts a VFS above the one of a name, and returns its own name. SQLite needs the name only to open the
// connection, and unregister has to follow that.
func (c *Conn) registerEncryptingVFS(below uintptr) (name uintptr, unregister func(), err error) {
	usual := lib.Xsqlite3_vfs_find(c.tls, below)
	if usual == 0 {
		return 0, nil, failCode(lib.SQLITE_ERROR, "find the VFS")
	}
	memory := libc.Xcalloc(c.tls, 1, libc.Tsize_t(unsafe.Sizeof(encryptingVFS{})))
	if name, err = cString("encrypting-" + strconv.FormatUint(uint64(memory), 16)); err != nil {
		return 0, nil, err
	}
	c.blocks = append(c.blocks, memory, name)
	own := at[encryptingVFS](memory)
	own.vfs = *at[lib.Tsqlite3_vfs](usual)
	open := callable[func(*libc.TLS, uintptr, uintptr, uintptr, int32, uintptr) int32](own.vfs.FxOpen)
	own.vfs.FzName, own.vfs.FxOpen = name, kept(c, func(tls *libc.TLS, _, path, file uintptr, flags int32, outFlags uintptr) int32 {
		if path == 0 { // A temporary file belongs into a spill.Space. Here it would be plain.
			at[lib.Tsqlite3_file](file).FpMethods = 0
			return lib.SQLITE_CANTOPEN
		}
		rc := open(tls, usual, path, file, flags, outFlags)
		switch {
		case rc != lib.SQLITE_OK:
		case flags&lib.SQLITE_OPEN_MAIN_DB != 0:
			c.encryptFile(file, &own.database, atrest.Pages)
		case flags&lib.SQLITE_OPEN_WAL != 0:
			c.encryptFile(file, &own.wal, atrest.WAL)
		}
		return rc
	})
	if rc := lib.Xsqlite3_vfs_register(c.tls, memory, 0); rc != lib.SQLITE_OK {
		return 0, nil, failCode(rc, "register the VFS")
	}
	return name, func() { lib.Xsqlite3_vfs_unregister(c.tls, memory) }, nil
}

// encryptFile gives an open file methods that encrypt, and stores them in own.
func (c *Conn) encryptFile(address uintptr, own *lib.Tsqlite3_io_methods, layout atrest.Layout) {
	file, key := at[lib.Tsqlite3_file](address), c.config.Key
	*own = *at[lib.Tsqlite3_io_methods](file.FpMethods)
	file.FpMethods = uintptr(unsafe.Pointer(own))
	read, write := callable[readFile](own.FxRead), callable[readFile](own.FxWrite)
	var buffer []byte // The closures keep it on the heap, where SQLite may reach it.
	own.FxRead = kept(c, func(tls *libc.TLS, file, p uintptr, n int32, offset int64) int32 {
		from, to := layout.Cover(offset, int(n))
		blocks := view(p, int(n))
		if to-from > int64(n) {
			buffer = slices.Grow(buffer[:0], int(to-from))[:to-from]
			blocks = buffer
		}
		rc := read(tls, file, addressOf(blocks), int32(len(blocks)), from)
		if rc != lib.SQLITE_OK && rc != lib.SQLITE_IOERR_SHORT_READ {
			return rc
		}
		if key.Decrypt(layout, blocks, from); len(blocks) > int(n) {
			copy(view(p, int(n)), blocks[offset-from:])
		}
		return rc
	})
	own.FxWrite = kept(c, func(tls *libc.TLS, file, p uintptr, n int32, offset int64) int32 {
		if !layout.Whole(offset, int(n)) {
			return lib.SQLITE_IOERR_WRITE
		}
		buffer = append(buffer[:0], view(p, int(n))...)
		key.Encrypt(layout, buffer, offset)
		return write(tls, file, addressOf(buffer), n, offset)
	})
}
