package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/txn/changeset"
)

// deedsMax bounds a note. Beyond it one more deed says that there are others.
const deedsMax = 100

// note says what the transaction has done, for polyreme backup log. It is nil while the cluster has no archive.
func (cm *committer) note(ctx context.Context) []byte {
	t := cm.tx
	cat, err := t.node.Catalogs.Newest(ctx)
	if err != nil || cat.Setting(settings.Archive) == "" || cat.Current() == nil {
		return nil
	}
	n := raftlog.Note{Database: cat.Current().Name}
	n.Role, _ = cm.firstSettings().Get("session_authorization")
	tallies := t.changes.Tallies()
	for i, st := range t.changes.Statements {
		for ; len(tallies) > 0 && tallies[0].After <= i; tallies = tallies[1:] {
			noteRows(&n, tallies[0])
		}
		if !st.Plan.Temporary {
			deed(&n, t.host.Redacted(st.Plan), "")
		}
	}
	for _, tally := range tallies {
		noteRows(&n, tally)
	}
	if len(n.Deeds) == 0 {
		return nil
	}
	return n.Encode()
}

// noteRows counts some row changes.
func noteRows(n *raftlog.Note, t changeset.Tally) {
	count := func(command string, rows int64) {
		if rows > 0 && !t.Table.IsTemporary() {
			deed(n, command, tableName(t.Table)).Rows += rows
		}
	}
	count("UPDATE", t.Updated)
	count("DELETE", t.Deleted)
	count("INSERT", t.Inserted)
}

// deed returns that of a command and a table, which it adds to the note if it is new.
func deed(n *raftlog.Note, command, table string) *raftlog.Deed {
	if len(n.Deeds) >= deedsMax {
		command, table = "…", ""
	}
	at := slices.IndexFunc(n.Deeds, func(d raftlog.Deed) bool { return d.Command == command && d.Table == table })
	if at < 0 {
		at, n.Deeds = len(n.Deeds), append(n.Deeds, raftlog.Deed{Command: command, Table: table})
	}
	return &n.Deeds[at]
}

func tableName(r *catalog.Relation) string {
	if r == nil {
		return "?"
	}
	return r.SchemaName + "." + r.Name
}
