package catalog

import (
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// PgTriggerOID is the class of triggers, as pg_depend and pg_description use it.
const PgTriggerOID uint32 = 2620

// Functions of PostgreSQL that triggers may have.
const (
	SuppressRedundantUpdates uint32 = 1291
	TSVectorUpdate           uint32 = 3752
	TSVectorUpdateColumn     uint32 = 3753
)

// TriggerType is pg_trigger.tgtype, or some of its bits.
type TriggerType uint8

// The bits. A trigger without Before and InsteadOf fires after, one without ForEachRow for the
// statement.
const (
	ForEachRow TriggerType = 1 << iota
	Before
	OnInsert
	OnDelete
	OnUpdate
	OnTruncate
	InsteadOf
)

// Has tells whether one of some bits is set.
func (t TriggerType) Has(some TriggerType) bool { return t&some != 0 }

// Timing is TG_WHEN.
func (t TriggerType) Timing() string {
	switch {
	case t.Has(Before):
		return "BEFORE"
	case t.Has(InsteadOf):
		return "INSTEAD OF"
	}
	return "AFTER"
}

// Level is TG_LEVEL.
func (t TriggerType) Level() string {
	if t.Has(ForEachRow) {
		return "ROW"
	}
	return "STATEMENT"
}

// Operation is TG_OP of a single event.
func (t TriggerType) Operation() string {
	switch t {
	case OnInsert:
		return "INSERT"
	case OnDelete:
		return "DELETE"
	case OnUpdate:
		return "UPDATE"
	}
	return "TRUNCATE"
}

// Trigger is a row of pg_trigger.
// https://www.postgresql.org/docs/15/catalog-pg-trigger.html
type Trigger struct {
	OID      uint32
	Name     string
	Function uint32
	Type     TriggerType
	Enabled  byte    // 'O' at the origin, 'R' at a replica, 'A' always, 'D' never
	Columns  []int16 // UPDATE OF
	When     string  // PostgreSQL expression text over old and new, "" for none
	Args     []string
	Parent   uint32 // of a partition's trigger: that of the partitioned table, 0 none

	OldTable, NewTable string // REFERENCING

	Constraint           uint32 // of a constraint trigger: its row of pg_constraint
	Deferrable, Deferred bool
}

// Fires tells whether the trigger is enabled where session_replication_role is replica, or is not.
func (t *Trigger) Fires(replica bool) bool {
	return t.Enabled == 'A' || t.Enabled == 'R' && replica || t.Enabled == 'O' && !replica
}

// Trigger returns the trigger of that name, or nil.
func (r *Relation) Trigger(name string) *Trigger {
	for _, t := range r.Triggers {
		if t.Name == name {
			return t
		}
	}
	return nil
}

// WrittenInstead tells whether triggers of a view take the place of an event.
func (r *Relation) WrittenInstead(event TriggerType) bool {
	return slices.ContainsFunc(r.Triggers, func(t *Trigger) bool { return t.Type.Has(InsteadOf) && t.Type.Has(event) })
}

// SortTriggers puts the triggers in the order in which they fire.
func (r *Relation) SortTriggers() {
	slices.SortFunc(r.Triggers, func(a, b *Trigger) int { return strings.Compare(a.Name, b.Name) })
}

// DropTrigger removes a trigger from its relation, and from the partitions of that.
func (e *Edit) DropTrigger(r *Relation, t *Trigger) {
	r.Triggers = slices.DeleteFunc(r.Triggers, func(other *Trigger) bool { return other.OID == t.OID })
	e.dropComments(PgTriggerOID, t.OID)
	for _, partition := range e.Children(r.OID) {
		if below := partition.Trigger(t.Name); below != nil && below.Parent == t.OID {
			e.DropTrigger(e.Relation(partition.OID), below)
		}
	}
	if t.Constraint != 0 {
		e.DropConstraint(r, t.Constraint)
	}
}

var pgTrigger = newTable("pg_trigger", `oid* tgrelid tgparentid tgname tgfoid tgtype tgenabled tgisinternal tgconstrrelid
	tgconstrindid tgconstraint tgdeferrable tginitdeferred tgnargs tgattr tgargs tgqual tgoldtable tgnewtable`)

func (w *rowWriter) trigger(r *Relation, t *Trigger) {
	args := []byte{}
	for _, a := range t.Args {
		args = append(append(args, a...), 0)
	}
	w.add(pgTrigger, cells{
		"oid": number(t.OID), "tgrelid": number(r.OID), "tgparentid": number(t.Parent), "tgname": text(t.Name), "tgfoid": number(t.Function),
		"tgtype": number(int(t.Type)), "tgenabled": char(t.Enabled), "tgisinternal": flag(false), "tgconstrrelid": zero, "tgconstrindid": zero,
		"tgconstraint": number(t.Constraint), "tgdeferrable": flag(t.Deferrable), "tginitdeferred": flag(t.Deferred), "tgnargs": number(len(t.Args)),
		"tgattr": vector(t.Columns), "tgargs": types.BlobValue(args), "tgqual": expr(t.When), "tgoldtable": expr(t.OldTable),
		"tgnewtable": expr(t.NewTable),
	})
	w.depend(PgTriggerOID, t.OID, 0, PgClassOID, r.OID, 0, 'a')
	if t.Function >= FirstUserOID {
		w.depend(PgTriggerOID, t.OID, 0, PgProcOID, t.Function, 0, 'n')
	}
	if t.Constraint != 0 {
		w.depend(PgConstraintOID, t.Constraint, 0, PgTriggerOID, t.OID, 0, 'i')
	}
	for _, num := range t.Columns {
		w.depend(PgTriggerOID, t.OID, 0, PgClassOID, r.OID, num, 'n')
	}
	w.functions(PgTriggerOID, t.OID, t.When)
}

func (l *loader) readTriggers() error {
	columns := `tgrelid, oid, tgname, tgfoid, tgtype, tgenabled, tgconstraint, tgdeferrable, tginitdeferred, tgattr, tgargs,
		tgqual, tgoldtable, tgnewtable, tgparentid`
	return l.changed(columns, "pg_trigger ON tgrelid = relation", func(v []types.Value) error {
		r := l.relations[oidOf(v[0])]
		if r == nil {
			return fmt.Errorf("trigger on no relation %d", v[0].Int64())
		}
		t := &Trigger{
			OID: oidOf(v[1]), Name: stringOf(v[2]), Function: oidOf(v[3]), Type: TriggerType(v[4].Int64()), Enabled: charOf(v[5]),
			Constraint: oidOf(v[6]), Deferrable: v[7].Bool(), Deferred: v[8].Bool(), Columns: shortsOf(v[9]),
			When: stringOf(v[11]), OldTable: stringOf(v[12]), NewTable: stringOf(v[13]), Parent: oidOf(v[14]),
		}
		if args, some := strings.CutSuffix(stringOf(v[10]), "\x00"); some {
			t.Args = strings.Split(args, "\x00")
		}
		r.Triggers = append(r.Triggers, t)
		return nil
	})
}

// trigger returns pg_get_triggerdef.
func (p *Printer) trigger(oid uint32, pretty bool) (text string, ok bool) {
	r := p.Catalog.RelationByOID(p.Catalog.constraintHome.get(oid))
	if r == nil {
		return "", false
	}
	at := slices.IndexFunc(r.Triggers, func(t *Trigger) bool { return t.OID == oid })
	if at < 0 {
		return "", false
	}
	t, words := r.Triggers[at], []string{"CREATE"}
	say := func(wanted bool, more ...string) {
		if wanted {
			words = append(words, more...)
		}
	}
	say(t.Constraint != 0, "CONSTRAINT")
	say(true, "TRIGGER", QuoteIdent(t.Name), t.Type.Timing(), t.events(r), "ON")
	say(pretty, p.Catalog.RelationName(r, p.Path))
	say(!pretty, QualifiedName(temporaryName(r, p.Path), r.Name))
	if t.Constraint != 0 {
		say(!t.Deferrable, "NOT")
		say(t.Deferred, "DEFERRABLE INITIALLY DEFERRED")
		say(!t.Deferred, "DEFERRABLE INITIALLY IMMEDIATE")
	}
	say(t.OldTable+t.NewTable != "", "REFERENCING")
	say(t.OldTable != "", "OLD TABLE AS", QuoteIdent(t.OldTable))
	say(t.NewTable != "", "NEW TABLE AS", QuoteIdent(t.NewTable))
	say(true, "FOR EACH", t.Type.Level())
	say(t.When != "", "WHEN ("+p.ExprText(t.When, pretty)+")")
	function, _ := p.procedureName(t.Function, types.RegprocedureOID)
	args := make([]string, len(t.Args))
	for i, a := range t.Args {
		args[i] = "'" + strings.ReplaceAll(a, "'", "''") + "'"
	}
	say(true, "EXECUTE FUNCTION", strings.TrimSuffix(function, ")")+strings.Join(args, ", ")+")")
	return strings.Join(words, " "), true
}

// events is "INSERT OR UPDATE OF a".
func (t *Trigger) events(r *Relation) string {
	var events []string
	for event := OnInsert; event <= OnTruncate; event <<= 1 {
		switch {
		case event == OnUpdate && t.Columns != nil:
			events = append(events, "UPDATE OF "+columnNames(r, t.Columns))
		case t.Type.Has(event):
			events = append(events, event.Operation())
		}
	}
	return strings.Join(events, " OR ")
}
