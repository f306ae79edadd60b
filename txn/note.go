package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/txn/script"
)

// deedsMax bounds a note. Beyond it one more deed says that there are others.
const deedsMax = 100

// note says what the transaction has done, for polyreme backup log. It is nil while the cluster has no archive.
func (t *Transaction) note(ctx context.Context) []byte {
	cat, err := t.node.Catalogs.Newest(ctx)
	if err != nil || cat.Setting(settings.Archive) == "" || cat.Current() == nil {
		return nil
	}
	n := raftlog.Note{Database: cat.Current().Name}
	n.Role, _ = t.script.Steps[0].Settings.Get("session_authorization")
	for _, st := range t.script.Steps {
		switch {
		case st.Form == script.Check || st.Plan.Temporary || st.Local():
		case len(n.Deeds) >= deedsMax:
			deed(&n, "…", "")
		case st.Form == script.Rows:
			noteRows(&n, st)
		case st.Plan.Kind == plan.Schema || st.Plan.Target == 0:
			deed(&n, t.host.Redacted(st.Plan), "")
		default:
			d := deed(&n, st.Plan.Command(), tableName(st.Catalog.RelationByOID(st.Plan.Target)))
			d.Statements = append(d.Statements, st.Number)
		}
	}
	if len(n.Deeds) == 0 {
		return nil
	}
	return n.Encode()
}

// noteRows counts the row changes of a step.
func noteRows(n *raftlog.Note, st *script.Step) {
	weights := st.Weights()
	for _, table := range st.Tables {
		count := func(command string, rows int64) {
			if rows > 0 {
				deed(n, command, tableName(st.Catalog.RelationByOID(table))).Rows += rows
			}
		}
		w := weights[catalog.TablePhysical(table)]
		count("UPDATE", w.Updated)
		count("DELETE", w.Deleted)
		count("INSERT", w.Inserted)
	}
}

// deed returns that of a command and a table, which it adds to the note if it is new.
func deed(n *raftlog.Note, command, table string) *raftlog.Deed {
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
