package session

import (
	"cmp"
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn"
)

// Event triggers
//
// They run on the client's node, in the transaction of the command, as the triggers of tables do. The log has
// what they change, like that of any function. The plan of the command says what they are told (ddl.Events).

// events is a command under way that fires them.
type events struct {
	tag      string
	event    string // whose triggers run now
	commands []ddl.Command
	dropped  []builtin.Row
	rewrite  ddl.TableRewrite
	scripted bool // it runs the scripts of an extension
	compound bool // the statements that run now are parts of it, and fire none themselves
}

// hasEventTriggers tells whether the database has any, also by a statement that another node has just acknowledged.
func (s *Session) hasEventTriggers(ctx context.Context) bool {
	if s.client.Shares() {
		limited, done := context.WithTimeout(ctx, currentLimit)
		defer done()
		s.db.Current(limited) // without a leader the command fails anyway
	}
	cat, _ := s.authority()
	return cat.Entities(catalog.PgEventTriggerOID) != nil
}

// change runs a statement that changes data or schema, with the event triggers that it fires. It is txn.Client.Write.
func (s *Session) change(ctx context.Context, p *portal, last bool, hold func() txn.Answer) (result raftlog.StatementResult, later bool, err error) {
	if p.Plan.EventTag == "" || p.Plan.Events == nil && !s.hasEventTriggers(ctx) {
		return s.changeInUse(ctx, p, last, hold)
	}
	err = s.withEvents(ctx, p.Plan.EventTag, func(e *events) error {
		return s.recorded(ctx, p, e, func() (err error) {
			result, _, err = s.changeInUse(ctx, p, false, nil)
			return err
		})
	})
	return result, false, err
}

// changeInUse is change without event triggers, for which the statement's tables are not in use.
func (s *Session) changeInUse(ctx context.Context, p *portal, last bool, hold func() txn.Answer) (raftlog.StatementResult, bool, error) {
	s.calls.uses.begin(p.Plan, p.Params)
	defer s.calls.uses.end()
	return s.client.Write(ctx, &p.Portal, last, hold)
}

// withEvents runs a command between the triggers of its start and those of its end.
func (s *Session) withEvents(ctx context.Context, tag string, run func(*events) error) error {
	outer := s.calls.events
	if outer != nil && outer.compound {
		return run(outer)
	}
	e := &events{tag: tag}
	s.calls.events = e
	defer func() { s.calls.events = outer }()
	if err := s.fire(ctx, e, catalog.CommandStart); err != nil {
		return err
	}
	if err := run(e); err != nil {
		return err
	}
	if e.dropped != nil {
		if err := s.fire(ctx, e, catalog.SQLDrop); err != nil {
			return err
		}
	}
	return s.fire(ctx, e, catalog.CommandEnd)
}

// recorded runs the write of a command, and takes down what it has done.
func (s *Session) recorded(ctx context.Context, p *portal, e *events, write func() error) error {
	told := p.Plan.Events == nil
	refresh := func() error { // triggers may have changed the schema
		cat, err := s.client.Catalog(ctx)
		if err != nil {
			return err
		}
		return s.client.Refresh(ctx, &p.Portal, cat)
	}
	if err := refresh(); err != nil {
		return err
	}
	planned := cmp.Or(p.Plan.Events, &ddl.Events{Notices: p.Plan.Notices})
	for i := 0; !told && i < len(planned.Notices); i++ {
		s.notice(planned.Notices[i], s.calls.reply)
	}
	for _, e.rewrite = range planned.Rewrites {
		if err := s.fire(ctx, e, catalog.TableRewrite); err != nil {
			return err
		}
	}
	if err := refresh(); err != nil {
		return err
	}
	if err := write(); err != nil || p.Plan.Events == nil {
		return err
	}
	e.commands = append(e.commands, p.Plan.Events.Commands...)
	for _, d := range p.Plan.Events.Dropped {
		id := p.Plan.Catalog.Identify(d.Address)
		if id.Text == "" {
			continue
		}
		if d.Sub != 0 {
			id.Name = ""
		}
		id.Schema = id.Home
		row := addressRow(d.Address, id)
		row["original"], row["normal"], row["is_temporary"] = types.BoolValue(d.Original), types.BoolValue(d.Normal), types.BoolValue(id.Home == catalog.TemporaryAlias)
		row["object_name"], row["address_names"], row["address_args"] = textOrNull(id.Name), textArray(id.Names), textArray(id.Args)
		e.dropped = append(e.dropped, row)
	}
	return nil
}

func addressRow(a catalog.Address, id catalog.Identity) builtin.Row {
	return builtin.Row{
		"classid": types.IntValue(int64(a.Class)), "objid": types.IntValue(int64(a.OID)), "objsubid": types.IntValue(int64(a.Sub)),
		"object_type": types.TextValue(id.Type), "schema_name": textOrNull(id.Schema), "object_identity": types.TextValue(id.Text),
	}
}

// fire runs the triggers of an event.
func (s *Session) fire(ctx context.Context, e *events, event string) error {
	cat, err := s.client.Catalog(ctx)
	if err != nil || s.client.Settings().Is("event_triggers", "off") {
		return err
	}
	e.event = event
	defer func() { e.event = "" }()
	for _, t := range cat.EventTriggers(event, e.tag, s.client.Settings().Replica) {
		if err := s.callEventTrigger(ctx, t.Function, e); err != nil {
			return err
		}
	}
	return nil
}

// fireLogin runs the triggers of a new session, as a transaction of their own.
func (s *Session) fireLogin(ctx context.Context, r *pgwire.Reply) error {
	if !s.defaults.Level.Has(level.MoreEvents) || !s.hasEventTriggers(ctx) {
		return nil
	}
	defer s.report(r)
	defer s.client.Idle()
	ctx, done := s.client.Limit(ctx)
	defer done()
	s.calls.reply = r
	err := s.fire(ctx, &events{tag: "LOGIN"}, catalog.Login)
	if err == nil && s.client.Tx() != nil {
		err = s.client.CommitImplicit(ctx)
	}
	return txn.Failure(ctx, err)
}

func (s *Session) callEventTrigger(ctx context.Context, function uint32, e *events) error {
	needTransaction(s.client)
	host, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return err
	}
	defer leave()
	f, _, err := host.compiled(builtin.Callee{OID: function}, nil)
	if err != nil {
		return err
	}
	return host.configured(f, func() error { return plpgsql.CallEventTrigger(ctx, f.Function, host, e.event, e.tag) })
}

func errOutsideEvent(function, where string) error {
	return pgerr.New("39P03", "%s() can only be called in %s event trigger function", function, where) // event_trigger_protocol_violated
}

// listCommands is pg_event_trigger_ddl_commands.
func (f *functions) listCommands([]types.Value) (rows []builtin.Row, err error) {
	if f.calls.events == nil {
		return nil, errOutsideEvent("pg_event_trigger_ddl_commands", "an")
	}
	cat, _ := (*Session)(f).authority()
	for _, c := range f.calls.events.commands {
		row := builtin.Row{"object_type": types.TextValue(c.Type)}
		if c.Type == "" {
			id := cat.Identify(c.Address)
			if row = addressRow(c.Address, id); id.Text == "" { // a trigger has dropped it
				continue
			}
		}
		row["command_tag"], row["in_extension"] = types.TextValue(c.Tag), types.BoolValue(f.calls.events.scripted && c.Class != catalog.PgExtensionOID)
		rows = append(rows, row)
	}
	return rows, nil
}

// listDropped is pg_event_trigger_dropped_objects.
func (f *functions) listDropped([]types.Value) ([]builtin.Row, error) {
	if e := f.calls.events; e != nil && e.event == catalog.SQLDrop {
		return e.dropped, nil
	}
	return nil, errOutsideEvent("pg_event_trigger_dropped_objects", "a sql_drop")
}

// tableRewrite is pg_event_trigger_table_rewrite_oid and pg_event_trigger_table_rewrite_reason.
func (f *functions) tableRewrite(function string) (types.Value, error) {
	switch e := f.calls.events; {
	case e == nil || e.event != catalog.TableRewrite:
		return types.Value{}, errOutsideEvent(function, "a table_rewrite")
	case function == "pg_event_trigger_table_rewrite_oid":
		return types.IntValue(int64(e.rewrite.Table)), nil
	default:
		return types.IntValue(int64(e.rewrite.Reason)), nil
	}
}
