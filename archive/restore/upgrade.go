package restore

import (
	"context"
	"fmt"
	"time"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// upgrade gives a restored database the format and the system catalogs of the cluster that will load it. It applies the
// entries that the leader of an upgraded cluster proposes. No archived log can be applied afterwards.
func upgrade(ctx context.Context, m *databases.Machine, f *databases.File, format raftlog.Version, now time.Time) error {
	if m.Version() < format {
		raise := raftlog.Operation{Kind: raftlog.OpRaiseVersion, Params: []types.Value{types.IntValue(int64(format))}}
		if err := applyOwn(m, &raftlog.Entry{Operations: []raftlog.Operation{raise}}); err != nil {
			return fmt.Errorf("raise the format to %d: %w", format, err)
		}
	}
	if format < syscat.Version {
		return nil
	}
	for {
		var e *raftlog.Entry
		err := f.Read(ctx, func(conn *sqlite.Conn) (err error) {
			if format.Has(raftlog.RowVersions) {
				e, err = replay.VersionRows(conn, f.PreparedRelations())
			}
			if e == nil && err == nil {
				e, _, err = replay.Upgrade(conn)
			}
			return err
		})
		if err == nil && e != nil {
			e.Database, e.Moment.Time = f.Database, raftlog.Microseconds(now)
			err = applyOwn(m, e)
		}
		if err != nil {
			return fmt.Errorf("upgrade the system catalogs: %w", err)
		} else if e == nil {
			return nil
		}
	}
}

// applyOwn applies an entry that is not from the archive.
func applyOwn(m *databases.Machine, e *raftlog.Entry) error {
	data := raftlog.AppendBatch(nil, 0, raftlog.EncodeEntryAs(m.Version(), e))
	results, err := m.ApplyCommands([]raftlog.Command{{Index: m.AppliedIndex() + 1, Term: 1, Data: data}})
	if err == nil && results[0][0].Status != raftlog.Applied {
		err = results[0][0].Unexpected()
	}
	return err
}
