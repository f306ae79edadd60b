package session

import (
	"context"
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// snapshotName has the node, the database and a random number. So a client that has come to the wrong place can be told.
var snapshotName = regexp.MustCompile(`^([0-9A-F]{8})-([0-9A-F]{8})-[0-9A-F]{16}$`)

// snapshotPlace returns the first two parts of the names of the session's snapshots.
func (s *Session) snapshotPlace() (node, database string) {
	return fmt.Sprintf("%08X", crc32.ChecksumIEEE([]byte(s.manager.Cluster.ID()))), fmt.Sprintf("%08X", s.datid)
}

// exportSnapshot is pg_export_snapshot().
func (f *functions) exportSnapshot() (types.Value, error) {
	node, database := (*Session)(f).snapshotPlace()
	name, err := f.client.ExportSnapshot(node + "-" + database + "-")
	return types.TextValue(name), err
}

// setSnapshot is SET TRANSACTION SNAPSHOT.
// https://www.postgresql.org/docs/15/sql-set-transaction.html
func (s *Session) setSnapshot(ctx context.Context, t *ast.VariableSetStmt, r *pgwire.Reply) error {
	if t.Local {
		return pgerr.New(pgerr.FeatureNotSupported, "SET LOCAL TRANSACTION SNAPSHOT is not implemented")
	}
	if !s.inBlock() {
		s.notice(warning(pgerr.NoActiveSQLTransaction, "SET TRANSACTION can only be used in transaction blocks"), r)
	}
	if s.client.Tx() == nil {
		s.client.Begin(txn.Implicit)
	}
	name := t.Args[0].(*ast.Const).Text
	switch found, err := s.client.Tx().ImportSnapshot(ctx, name); {
	case err != nil:
		return err
	case !found:
		return s.errNoSnapshot(name)
	}
	r.CommandComplete("SET")
	return nil
}

// errNoSnapshot says why a snapshot cannot be found.
func (s *Session) errNoSnapshot(name string) error {
	node, database := s.snapshotPlace()
	switch place := snapshotName.FindStringSubmatch(name); {
	case place != nil && place[2] != database:
		return pgerr.New(pgerr.FeatureNotSupported, "cannot import a snapshot from a different database")
	case place != nil && place[1] != node:
		return pgerr.New(pgerr.FeatureNotSupported, "cannot import a snapshot from a different node").
			WithHint("Connect to the node of the transaction that exported it. Give pg_dump --jobs the address of one node.")
	case s.client.Settings().Level.Has(level.Refusals) && strings.Trim(name, "0123456789ABCDEF-") == "":
		return pgerr.New(pgerr.UndefinedObject, "snapshot \"%s\" does not exist", name)
	}
	return pgerr.New(pgerr.InvalidParameterValue, "invalid snapshot identifier: \"%s\"", name)
}
