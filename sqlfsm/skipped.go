package sqlfsm

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Entries that an operator took out of the log (raftlog.Store.Skip) are written down as
// they pass. A node on which that was forgotten applies the entry, if it survives that,
// and its database is another one from then on. So the others say in the log what they
// have skipped (OpCheckSkipped), and that node finds that it differs.
const skippedTables = `
CREATE TABLE IF NOT EXISTS polyreme_skipped(
  idx INTEGER PRIMARY KEY,
  digest TEXT NOT NULL
) STRICT;
`

// skip stands for an entry that was taken out: its request fails for ever.
func (a *applier) skip(e *raftlog.Entry) (raftlog.Result, error) {
	if len(e.Operations[0].Params) != 1 {
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "skipped entry without a digest")), nil
	}
	err := a.writer.conn.Run("INSERT OR IGNORE INTO polyreme_skipped VALUES (?1, ?2)",
		types.IntValue(int64(a.where.index)), e.Operations[0].Params[0])
	return failed(0, pgerr.New(pgerr.SystemError, "the transaction was taken out of the log by an administrator")), err
}

// checkSkipped compares what another node has skipped with what this one has.
func (a *applier) checkSkipped(e *raftlog.Entry) (raftlog.Result, error) {
	own, err := skippedList(a.writer.conn)
	if err != nil {
		return raftlog.Result{}, err
	}
	var others string
	if params := e.Operations[0].Params; len(params) == 1 {
		others = string(params[0].Bytes)
	}
	for line := range strings.Lines(others) {
		if !strings.Contains("\n"+own, "\n"+line) {
			return raftlog.Result{}, fmt.Errorf("%w: another node has skipped entry %s, which was applied here",
				raftlog.ErrDiverged, strings.TrimSpace(line))
		}
	}
	return raftlog.Result{Status: raftlog.Applied}, nil
}

// skippedList returns a line with index and digest for each entry that was skipped.
func skippedList(conn *sqlite.Conn) (string, error) {
	stmt, err := conn.Prepare("SELECT idx || ' ' || digest FROM polyreme_skipped ORDER BY idx")
	if err != nil {
		return "", err
	}
	defer stmt.Release()
	lines, err := stmt.Texts()
	if err != nil || len(lines) == 0 {
		return "", err
	}
	return strings.Join(lines, "\n") + "\n", nil
}

// CheckSkipped returns the entry that tells the other nodes what this one has skipped,
// or nil for nothing.
func (s *Store) CheckSkipped(ctx context.Context) (*raftlog.Entry, error) {
	r, err := s.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Release()
	list, err := skippedList(r.Conn)
	if err != nil || list == "" {
		return nil, errors.Join(err, ctx.Err())
	}
	return &raftlog.Entry{Operations: []raftlog.Operation{{
		Kind: raftlog.OpCheckSkipped, Params: []types.Value{types.TextValue(list)},
	}}}, nil
}
