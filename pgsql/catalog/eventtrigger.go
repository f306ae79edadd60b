package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// PgEventTriggerOID is the class of event triggers.
const PgEventTriggerOID uint32 = 3466

// The events.
const (
	CommandStart = "ddl_command_start"
	CommandEnd   = "ddl_command_end"
	SQLDrop      = "sql_drop"
	TableRewrite = "table_rewrite"
	Login        = "login"
)

// EventTrigger is the definition of one.
// https://www.postgresql.org/docs/15/catalog-pg-event-trigger.html
type EventTrigger struct {
	Event    string
	Function uint32
	Enabled  byte     // as that of a trigger
	Tags     []string // of the commands that it is for; nil for all
}

// EventTriggers returns those that a command fires at an event, by name. replica is session_replication_role.
func (c *Catalog) EventTriggers(event, tag string, replica bool) (list []*EventTrigger) {
	all := c.Entities(PgEventTriggerOID)
	slices.SortFunc(all, func(a, b *Entity) int { return strings.Compare(a.Name, b.Name) })
	for _, x := range all {
		t := x.Definition.(*EventTrigger)
		if t.Event == event && (t.Tags == nil || slices.Contains(t.Tags, tag)) && (&Trigger{Enabled: t.Enabled}).Fires(replica) {
			list = append(list, t)
		}
	}
	return list
}

// Needs implements Definition.
func (t *EventTrigger) Needs() []Named { return []Named{{PgProcOID, t.Function}} }

var pgEventTrigger = newTable("pg_event_trigger", `oid* evtname evtevent evtowner evtfoid evtenabled evttags`)

func (t *EventTrigger) row(w *rowWriter, x *Entity) {
	w.add(pgEventTrigger, cells{
		"oid": number(x.OID), "evtname": text(x.Name), "evtevent": text(t.Event), "evtowner": number(x.Owner), "evtfoid": number(t.Function),
		"evtenabled": char(t.Enabled), "evttags": textArray(t.Tags),
	})
}

func readEventTrigger(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Owner: oidOf(v[3]), Definition: &EventTrigger{stringOf(v[2]), oidOf(v[4]), charOf(v[5]), textsOf(v[6])}}
}

func (*EventTrigger) describe(_ *Printer, x *Entity) string { return x.Name }
