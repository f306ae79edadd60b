package treewriter

import (
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Digest returns that of an OpExpect or an OpRecheck, in the state that a connection sees.
func Digest(conn *sqlite.Conn, op *raftlog.Operation) ([]byte, error) {
	trees, err := conn.BeginReading()
	if err != nil {
		return nil, err
	}
	defer trees.End(nil)
	if op.Kind == raftlog.OpExpect {
		return digestRows(conn, trees, op.Params)
	}
	return digestRanges(conn, trees, op.Params)
}

func digestRanges(conn *sqlite.Conn, trees storage.Snapshot, params []types.Value) ([]byte, error) {
	ranges, ok := raftlog.ParseRanges(params)
	if !ok {
		return nil, errMalformed
	}
	content, err := openContent(conn, trees, &ranges)
	digester := raftlog.NewDigester()
	for i := 0; err == nil && i < len(ranges.List); i++ {
		part := ranges.List[i]
		if max(len(part.From), len(part.To)) > len(content.values) {
			return nil, errMalformed
		}
		err = eachIn(content, part, func() (bool, error) {
			err := content.read(content.values)
			if err == nil {
				digester.Row(content.values)
			}
			return true, err
		})
	}
	return digester.Sum(nil, 0, 0), err
}

// content reads what counts of the entries of a tree.
type content struct {
	storage.Cursor
	values []types.Value
	read   func([]types.Value) error
}

func openContent(conn *sqlite.Conn, trees storage.Snapshot, ranges *raftlog.Ranges) (*content, error) {
	ix, err := loadIndex(conn, ranges.Tree)
	if err != nil {
		return nil, err
	} else if ix != nil {
		entries, err := trees.Open(&ix.Tree, storage.Fetching)
		if err != nil {
			return nil, err
		}
		return &content{entries, make([]types.Value, len(ix.Keys)+1), entries.Keys}, nil
	}
	columns := storage.Named(append(ranges.Fields, storage.RowID)...)
	rows, err := storage.OpenRows(trees, &storage.Tree{Name: ranges.Tree}, columns, len(columns))
	return &content{rows, rows.Values, func([]types.Value) error { return rows.Read() }}, err
}

// eachIn calls visit for the entries of a range, for as long as visit wants more.
func eachIn(c storage.Cursor, r raftlog.Range, visit func() (more bool, err error)) error {
	more, err := c.Seek(r.From, false, false)
	for ; more; more, err = c.Step(false) {
		if order, err := c.Compare(r.To); order > 0 || err != nil {
			return err
		}
		if goesOn, err := visit(); !goesOn || err != nil {
			return err
		}
	}
	return err
}

// EachEntryAfter gives take the entries of an index that follow one, or with nil all, for as long as take wants more. The index may be gone.
func EachEntryAfter(conn *sqlite.Conn, index string, after []types.Value, take func(entry []types.Value) (more bool)) error {
	trees, err := conn.BeginReading()
	if err != nil {
		return err
	}
	defer trees.End(nil)
	if declared := conn.DeclaredIndex(index); declared == nil || len(after) > len(declared.Keys)+1 {
		return nil
	}
	entries, err := openContent(conn, trees, &raftlog.Ranges{Tree: index})
	if err != nil {
		return err
	}
	more, err := entries.Seek(after, true, false)
	for ; more; more, err = entries.Step(false) {
		if err := entries.read(entries.values); err != nil || !take(entries.values) {
			return err
		}
	}
	return err
}
