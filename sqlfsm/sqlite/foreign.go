package sqlite

import (
	"time"

	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
)

// Files of other programs
//
// Config.Foreign opens a file that is no node's, to import or export it. Invariants 2 and 3 of the package do not hold
// for it: it is locked and checkpointed as every other program expects, and keeps its journal mode.

const (
	foreignVFS   = "unix"
	foreignFlags = lib.SQLITE_OPEN_READWRITE | lib.SQLITE_OPEN_URI | lib.SQLITE_OPEN_NOMUTEX | lib.SQLITE_OPEN_EXRESCODE
	foreignWait  = 5 * time.Second // for the locks of other programs
)

// configureForeign trusts nothing that the file has (https://sqlite.org/security.html).
func (c *Conn) configureForeign() error {
	c.SetBusyTimeout(foreignWait)
	if err := c.setConfig(lib.SQLITE_DBCONFIG_DEFENSIVE, 1); err != nil {
		return err
	}
	if c.config.ReadOnly {
		return c.Exec("PRAGMA trusted_schema=OFF; PRAGMA cell_size_check=ON; PRAGMA query_only=ON")
	}
	return nil
}

// ColumnUTF8 is Column for a file that may have its texts in UTF-16.
func (s *Stmt) ColumnUTF8(i int) types.Value {
	if s.ColumnKind(i) != types.Text {
		return s.Column(i)
	}
	text := lib.Xsqlite3_column_text(s.conn.tls, s.p, int32(i))
	return types.TextBytes(view(text, int(lib.Xsqlite3_column_bytes(s.conn.tls, s.p, int32(i)))))
}
