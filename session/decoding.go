package session

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math"

	"polyreme/logical/changes"
	"polyreme/logical/plugins"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/session/walsender"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/stream"
)

// The functions of logical decoding.
// https://www.postgresql.org/docs/15/functions-admin.html#FUNCTIONS-REPLICATION

// decodingHost is the session as an output plugin sees it.
type decodingHost struct {
	*functionHost
	filters map[rowFilter]*filterQuery
}

// rowFilter is the condition of publications, for one version of a table.
type rowFilter struct {
	where string
	table int64
}

// filterQuery computes a rowFilter from some columns of a row.
type filterQuery struct {
	statement *plpgsql.Statement
	columns   []int
}

// filtersMax bounds those that a decodingHost remembers.
const filtersMax = 1024

// withPlugin runs f with the plugin of a slot.
func (s *Session) withPlugin(ctx context.Context, slot *stream.Slot, options []plugins.Option, f func(plugins.Plugin) error) error {
	h, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return err
	}
	defer leave()
	plugin, err := plugins.New(slot.Plugin, &decodingHost{h, map[rowFilter]*filterQuery{}}, options)
	if err != nil {
		failure := *pgerr.From(err)
		failure.Where = fmt.Sprintf("slot \"%s\", output plugin \"%s\", in the startup callback", slot.Name, slot.Plugin)
		return &failure
	}
	return f(plugin)
}

// Env implements plugins.Host. Enums within rows have the labels of the newest schema.
func (h *decodingHost) Env() *types.Env {
	cat, _ := h.Session.authority()
	return h.client.ValueEnv(cat)
}

// SearchPath implements plugins.Host.
func (h *decodingHost) SearchPath() []string { return h.client.SearchPath() }

// HasPublication implements plugins.Host.
func (h *decodingHost) HasPublication(name string) bool {
	cat, _ := h.Session.authority()
	return cat.Rival(&catalog.Entity{Class: catalog.PgPublicationOID, Name: name}) != nil
}

// Matches implements plugins.Host.
func (h *decodingHost) Matches(where string, table *changes.Relation, row []types.Value) (bool, error) {
	key := rowFilter{where, table.Number}
	q := h.filters[key]
	if q == nil {
		var err error
		if q, err = h.filterQuery(where, table); err != nil {
			return false, err
		}
		if len(h.filters) >= filtersMax {
			clear(h.filters)
		}
		h.filters[key] = q
	}
	params := make([]types.Value, len(q.columns))
	for n, column := range q.columns {
		if params[n] = row[column]; table.Columns[column].Type == types.BpcharOID {
			params[n] = types.SplitBlanks(params[n])
		}
	}
	result, err := h.Run(h.ctx, q.statement, params, 0)
	return err == nil && result.Rows[0][0].Bool(), err
}

// filterQuery makes the query that computes a condition. A row filter has nothing but columns and what is built in, so the table need not be
// there any more. The stream of format 7 does not have the collations of columns, so they are those of the catalog while that has the table.
func (h *decodingHost) filterQuery(where string, table *changes.Relation) (*filterQuery, error) {
	cat, _ := h.Session.authority()
	now := cat.RelationByOID(table.OID)
	var columns []plan.FilterColumn
	for _, c := range table.Columns {
		column := plan.FilterColumn{Name: c.Name, Type: c.Type, Typmod: c.Typmod}
		if now != nil && int(c.Num) <= len(now.Columns) {
			column.Collation = plpgsql.ColumnOf(cat, now.Columns[c.Num-1]).Collation
		}
		columns = append(columns, column)
	}
	f, err := plan.NewRowFilter(where, columns)
	if err != nil {
		return nil, err
	}
	return &filterQuery{&plpgsql.Statement{Text: where, Raw: f.Raw, Params: f.Params}, f.Columns}, nil
}

// callSlots runs a function on slots that gives one value. known is false where the function is none.
func (f *functions) callSlots(function string, args []types.Value) (v types.Value, known bool, err error) {
	s := (*Session)(f)
	call := map[string]func(context.Context, []types.Value) (types.Value, error){
		"pg_create_logical_replication_slot": s.callCreateSlot, "pg_replication_slot_advance": s.advanceSlot,
		"pg_logical_emit_message_text": s.emitMessage, "pg_logical_emit_message_bytea": s.emitMessage,
		"pg_drop_replication_slot": func(ctx context.Context, args []types.Value) (types.Value, error) {
			return types.TextValue(""), s.dropSlot(ctx, string(args[0].Bytes), false)
		},
		"pg_create_physical_replication_slot": func(context.Context, []types.Value) (types.Value, error) { return v, walsender.ErrPhysical },
	}[function]
	if call == nil {
		return v, false, nil
	}
	defer f.client.AskAgain()
	err = f.client.Amid(func(ctx context.Context) (err error) {
		v, err = call(ctx, types.CloneRow(args))
		return err
	})
	return v, true, err
}

func slotRecord(name types.Value, column string, lsn changes.LSN) types.Value {
	return types.TextBytes(record{}.with("slot_name", types.NameOID, name).with(column, types.PgLSNOID, lsn.Value()))
}

// callCreateSlot is pg_create_logical_replication_slot.
func (s *Session) callCreateSlot(ctx context.Context, args []types.Value) (types.Value, error) {
	if args[3].Bool() {
		return types.Value{}, plugins.ErrTwoPhase
	}
	lsn, err := s.createSlot(ctx, string(args[0].Bytes), string(args[1].Bytes), args[2].Bool(), nil)
	return slotRecord(args[0], "lsn", lsn), err
}

// advanceSlot is pg_replication_slot_advance.
func (s *Session) advanceSlot(ctx context.Context, args []types.Value) (none types.Value, err error) {
	to := changes.LSN(types.LSNOf(args[1]))
	if to == 0 {
		return none, pgerr.New(pgerr.InvalidParameterValue, "invalid target WAL LSN")
	}
	slot, release, err := s.useSlot(ctx, string(args[0].Bytes))
	if err != nil {
		return none, err
	}
	defer release()
	if to = min(to, s.db.Store.Stream().Position); to < slot.Confirmed {
		return none, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot advance replication slot to %s, minimum is %s", to, slot.Confirmed)
	}
	return slotRecord(args[0], "end_lsn", to), s.confirmSlot(ctx, slot.Name, to)
}

// emitMessage is pg_logical_emit_message. The message of a transaction gets its place at the commit, so the result is an LSN before it.
func (s *Session) emitMessage(ctx context.Context, args []types.Value) (none types.Value, err error) {
	prefix, content := string(args[1].Bytes), args[2].Bytes
	if !args[0].Bool() {
		lsn, err := s.db.AlterSlot(ctx, raftlog.Slot{Action: raftlog.SlotMessage, Name: prefix, Text: string(content)})
		return lsn.Value(), err
	}
	_, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return none, err
	}
	defer leave()
	s.inBlock()
	return s.db.Store.Stream().Position.Value(), s.client.Tx().EmitMessage(ctx, prefix, content)
}

// slotChanges returns the function that lists the changes of a slot: pg_logical_slot_get_changes, which consumes them, or one of its kin.
func slotChanges(consumes, binary bool) func(*functions, []types.Value) ([]builtin.Row, error) {
	return func(f *functions, args []types.Value) (rows []builtin.Row, err error) {
		defer f.client.AskAgain()
		err = f.client.Amid(func(ctx context.Context) error {
			rows, err = (*Session)(f).listChanges(ctx, types.CloneRow(args), consumes, binary)
			return err
		})
		return rows, err
	}
}

func (s *Session) listChanges(ctx context.Context, args []types.Value, consumes, binary bool) ([]builtin.Row, error) {
	if args[0].IsNull() {
		return nil, pgerr.New(pgerr.NullValueNotAllowed, "slot name must not be null")
	}
	options, err := pluginOptions(args[3])
	if err != nil {
		return nil, err
	}
	slot, release, err := s.useSlot(ctx, string(args[0].Bytes))
	if err != nil {
		return nil, err
	}
	defer release()
	list := changeList{binary: binary, upTo: s.db.Store.Stream().Position, most: int(cmp.Or(args[2].Int64(), math.MaxInt32))}
	if !args[1].IsNull() && types.LSNOf(args[1]) != 0 {
		list.upTo = min(list.upTo, changes.LSN(types.LSNOf(args[1])))
	}
	err = s.withPlugin(ctx, slot, options, func(plugin plugins.Plugin) error {
		if plugin.Binary() && !binary {
			return pgerr.New(pgerr.FeatureNotSupported, "logical decoding output plugin \"%s\" produces binary output, but function \"%s\" expects textual data",
				slot.Plugin, map[bool]string{true: "pg_logical_slot_get_changes", false: "pg_logical_slot_peek_changes"}[consumes]+"(name,pg_lsn,integer,text[])")
		}
		return list.fill(ctx, s.db.Store.ChangeReader(slot, 0), plugin)
	})
	if err == nil && consumes && list.read {
		err = s.confirmSlot(ctx, slot.Name, list.upTo)
	}
	return list.rows, err
}

// pluginOptions reads an array of names and values.
func pluginOptions(array types.Value) (options []plugins.Option, err error) {
	if array.IsNull() {
		return nil, pgerr.New(pgerr.NullValueNotAllowed, "options array must not be null")
	}
	var texts []string
	for r := types.ReadArray(array.Bytes); r.Next(); texts = append(texts, string(r.Elem.Bytes)) {
		if r.Elem.IsNull() {
			return nil, pgerr.New(pgerr.FeatureNotSupported, "array must not contain nulls")
		}
	}
	if len(texts)%2 != 0 {
		return nil, pgerr.New(pgerr.InvalidParameterValue, "array must have even number of elements")
	}
	for i := 0; i < len(texts); i += 2 {
		options = append(options, plugins.Option{Name: texts[i], Value: texts[i+1]})
	}
	return options, nil
}

// changeList gathers the rows of such a function.
type changeList struct {
	binary bool
	// It ends with the last transaction that was committed before upTo, or with the first after which it has most rows. Then upTo is its end.
	upTo changes.LSN
	most int

	rows  []builtin.Row
	bytes int
	read  bool // the slot has had records
}

const (
	// listedBytesMax bounds the memory of a changeList, in which each row takes listedRowBytes besides its data.
	listedBytesMax = 256 << 20
	listedRowBytes = 400
)

func (l *changeList) fill(ctx context.Context, reader *sqlfsm.ChangeReader, plugin plugins.Plugin) error {
	for !reader.CaughtUp {
		records, err := reader.Read(ctx)
		if err != nil {
			return err
		}
		for i := range records {
			r := &records[i]
			if cmp.Or(r.Transaction.Commit, r.LSN) >= l.upTo {
				return nil
			}
			l.read = true
			if err := plugin.Decode(r, func(lsn changes.LSN, data []byte) { l.add(lsn, r.Transaction.Xid, data) }); err != nil {
				return err
			} else if l.bytes > listedBytesMax {
				return pgerr.New(pgerr.ProgramLimitExceeded, "the changes take more than %d MB", listedBytesMax>>20).
					WithHint("Ask for fewer with upto_nchanges. A replication connection streams transactions of any size.")
			}
			if last := r.Kind == changes.Commit || r.Transaction.Commit == 0; last && len(l.rows) >= l.most {
				l.upTo = r.LSN + 1
				return nil
			}
		}
	}
	return nil
}

func (l *changeList) add(lsn changes.LSN, xid uint32, data []byte) {
	value := types.TextBytes(bytes.Clone(data))
	if l.binary {
		value = types.BlobValue(value.Bytes)
	}
	l.rows, l.bytes = append(l.rows, builtin.Row{"lsn": lsn.Value(), "xid": types.IntValue(int64(xid)), "data": value}), l.bytes+listedRowBytes+len(data)
}

// controlRecord is pg_control_system().
func (s *Session) controlRecord() types.Value {
	const controlVersion, catalogVersion = 1300, 202209061 // of PostgreSQL 15
	return types.TextBytes(record{}.with("pg_control_version", types.Int4OID, types.IntValue(controlVersion)).
		with("catalog_version_no", types.Int4OID, types.IntValue(catalogVersion)).with("system_identifier", types.Int8OID, types.IntValue(s.systemID())).
		with("pg_control_last_modified", types.TimestamptzOID, timeValue(s.manager.started)))
}
