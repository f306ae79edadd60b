package sqlite

import (
	"cmp"
	"math/bits"
	"strings"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// The functions of a connection
//
// Each connection has thousands of functions. sqlite3_create_function would allocate two blocks for each, under a mutex that the whole
// process shares, and closing would free them one by one. That costs more than all else in the life of a short connection.
//
// So a connection that creates functions gives SQLite a hash table of its own making, whose entries lie side by side in larger
// blocks. SQLite only reads that table. It gets its former table back before the connection closes, and so frees only what it has allocated.

// functionTable is the state of that table.
type functionTable struct {
	installed bool      // SQLite has this table in the place of former
	former    lib.THash // has the functions that SQLite creates for each connection
	unused    []byte    // is the rest of the newest block, all zeros
}

const (
	functionBlockBytes   = 4 << 10 // libc asks the kernel for each block that is much larger
	functionsByDefault   = 64
	functionNameBytesMax = 255
)

// ExpectFunctions makes room for so many functions. It has an effect only before the first function is created.
func (c *Conn) ExpectFunctions(n int) {
	if c.functions.installed {
		return
	}
	table, buckets := &at[lib.Tsqlite3](c.db).FaFunc, uintptr(1)<<bits.Len(uint(n))
	own := lib.THash{Fhtsize: uint32(buckets), Fht: c.functionMemory(buckets * unsafe.Sizeof(lib.T_ht{}))}
	c.functions.installed, c.functions.former, *table = true, *table, own
	for p := c.functions.former.Ffirst; p != 0; p = at[lib.THashElem](p).Fnext {
		c.functionsNamed(at[lib.THashElem](p).FpKey).Fdata = at[lib.THashElem](p).Fdata
	}
}

type functionPointers struct{ data, scalar, step, final, value, inverse uintptr }

// createFunction puts a function before the others of its name. Of those that fit a call equally well, SQLite takes the first.
func (c *Conn) createFunction(name string, nArgs int, flags FunctionFlags, p functionPointers) error {
	if len(name) > functionNameBytesMax || strings.IndexByte(name, 0) >= 0 || nArgs < -1 || nArgs > lib.SQLITE_MAX_FUNCTION_ARG {
		return failCode(lib.SQLITE_MISUSE, "create function "+name)
	}
	c.ExpectFunctions(functionsByDefault)
	definition := c.functionMemory(unsafe.Sizeof(lib.TFuncDef{}))
	key := c.functionMemory(uintptr(len(name)) + 1)
	copy(view(key, len(name)), strings.ToLower(name))
	overloads := c.functionsNamed(key)
	*at[lib.TFuncDef](definition) = lib.TFuncDef{
		FzName: key, FnArg: int16(nArgs), FpUserData: p.data, FpNext: overloads.Fdata,
		FfuncFlags: lib.SQLITE_UTF8 | uint32(flags^Innocuous), // Within SQLite that bit has the opposite sense (SQLITE_FUNC_UNSAFE).
		FxSFunc:    cmp.Or(p.scalar, p.step), FxFinalize: p.final, FxValue: p.value, FxInverse: p.inverse,
	}
	overloads.Fdata = definition
	expireStatements(c.tls, c.db, 1) // They may call a function that this one hides. One that is running may finish.
	return nil
}

// functionsNamed returns the table's element for a name. If there is none it adds one, to which the caller must give a function.
func (c *Conn) functionsNamed(key uintptr) *lib.THashElem {
	table := c.db + unsafe.Offsetof(lib.Tsqlite3{}.FaFunc)
	if found := at[lib.THashElem](findElement(c.tls, table, key, c.scratch)); found.Fdata != 0 {
		return found
	}
	h, hash, element := at[lib.THash](table), *at[uint32](c.scratch), c.functionMemory(unsafe.Sizeof(lib.THashElem{}))
	*at[lib.THashElem](element) = lib.THashElem{FpKey: key, Fh: hash}
	insertElement(c.tls, table, h.Fht+uintptr(hash%h.Fhtsize)*unsafe.Sizeof(lib.T_ht{}), element)
	return at[lib.THashElem](element) // The table's count stays 0, so that SQLite never finds it too full and frees its buckets.
}

// functionMemory returns aligned C memory, all zeros, which lasts as long as the connection.
func (c *Conn) functionMemory(size uintptr) uintptr {
	size = (size + 7) &^ 7
	if uintptr(len(c.functions.unused)) < size {
		bytes := max(size, functionBlockBytes)
		block := libc.Xcalloc(c.tls, 1, uint64(bytes))
		if block == 0 {
			panic(errNoMemory)
		}
		c.blocks, c.functions.unused = append(c.blocks, block), view(block, int(bytes))
	}
	p := uintptr(unsafe.Pointer(&c.functions.unused[0]))
	c.functions.unused = c.functions.unused[size:]
	return p
}

// uninstall gives a connection that is about to close its former table.
func (t *functionTable) uninstall(db uintptr) {
	if t.installed {
		at[lib.Tsqlite3](db).FaFunc = t.former
	}
	*t = functionTable{}
}
