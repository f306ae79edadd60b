package raftlog

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/types"
)

// Description is what an operator is told of a raft log entry.
type Description struct {
	Command bool // it has transactions; others are raft's own
	Digest  string
	Text    string // several lines
}

// Describe reads the entry at index. Of a statement it shows at most textBytes, and its
// parameters if they are asked for.
func (s *Store) Describe(index Index, textBytes int, params bool) (Description, error) {
	var l raft.Log
	if err := s.GetLog(uint64(index), &l); err != nil {
		return Description{}, fmt.Errorf("read entry %d: %w", index, err)
	}
	d := Description{Command: l.Type == raft.LogCommand, Digest: Digest(l.Data)}
	if !d.Command {
		return d, nil
	}
	var text strings.Builder
	fmt.Fprintf(&text, "entry %d (%s, %d bytes)", index, d.Digest, len(l.Data))
	if s.Skipped(index) {
		text.WriteString(", skipped")
	}
	text.WriteByte('\n')
	var batch Batch
	if err := batch.Decode(l.Data); err != nil {
		fmt.Fprintf(&text, "  %v\n", err)
	}
	for i, encoded := range batch.Entries {
		var decoder Decoder
		var e Entry
		if err := decoder.Entry(encoded, &e); err != nil {
			fmt.Fprintf(&text, "  %d: %v\n", i+1, err)
			continue
		}
		at := time.UnixMicro(e.Moment.Time + epochMicros).UTC()
		fmt.Fprintf(&text, "  %d: %s\n", i+1, at.Format(time.RFC3339))
		for _, o := range e.Operations {
			bytes := 0
			for _, p := range o.Params {
				bytes += len(p.Bytes)
			}
			what := o.SQL
			if o.Kind == OpWrite {
				what = [...]string{Insert: "INSERT INTO ", Update: "UPDATE ", Delete: "DELETE FROM "}[o.Change.Action] + cmp.Or(o.Change.Tree, o.Table)
			} else if o.Kind == OpEdit {
				what = "edit rows of " + o.Edit.Table
			} else if what == "" {
				what = o.Kind.String()
			} else if len(what) > textBytes {
				what = strings.ToValidUTF8(what[:textBytes], "") + "…"
			}
			fmt.Fprintf(&text, "     %s  (%d parameters, %d bytes)\n", what, len(o.Params), bytes)
			for i, p := range o.Params {
				if params {
					fmt.Fprintf(&text, "       ?%d = %s\n", i+1, literal(p))
				}
			}
		}
	}
	d.Text = text.String()
	return d, nil
}

// literal writes a value as SQLite's SQL has it.
func literal(v types.Value) string {
	switch v.Kind {
	case types.Null:
		return "NULL"
	case types.Int:
		return strconv.FormatInt(v.Int64(), 10)
	case types.Float:
		return strconv.FormatFloat(v.Float64(), 'g', -1, 64)
	case types.Text:
		return "'" + strings.ReplaceAll(string(v.Bytes), "'", "''") + "'"
	}
	return fmt.Sprintf("x'%x'", v.Bytes)
}

// epochMicros is 2000-01-01 UTC in Unix microseconds.
const epochMicros = 946684800 * 1_000_000
