package session

import (
	"context"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/session/largeobject"
	"polyreme/session/tablefunc"
)

// Built-in functions that run statements, as those of schemas do.

// callLargeObject runs a function on large objects for a query that runs.
func (f *functions) callLargeObject(function string, args []types.Value) (types.Value, error) {
	return f.inTransaction(func(h *functionHost) (types.Value, error) {
		return f.calls.objects.Call(h, function, types.CloneRow(args))
	})
}

// inTransaction runs a built-in function for a query that runs. What the function opens or locks ends with the transaction.
func (f *functions) inTransaction(call func(*functionHost) (types.Value, error)) (v types.Value, err error) {
	err = f.client.Amid(func(ctx context.Context) error {
		h, leave, err := (*Session)(f).enterFunction(ctx, true)
		if err != nil {
			return err
		}
		defer leave()
		h.Session.inBlock()
		v, err = call(h)
		return err
	})
	return v, err
}

// parsed returns the one statement of a text.
func (h *functionHost) parsed(sql string) (*plpgsql.Statement, error) {
	raws, err := h.Options().Parse(sql)
	if err != nil {
		return nil, err
	} else if len(raws) != 1 {
		return nil, pgerr.New(pgerr.InvalidParameterValue, "the text is not one statement")
	}
	return &plpgsql.Statement{Text: sql, Raw: raws[0]}, nil
}

// System implements largeobject.Host.
func (h *functionHost) System(sql string, params ...types.Value) (rows [][]types.Value, err error) {
	defer h.actAs(catalog.BootstrapUserOID)()
	outside := h.client.Settings()
	if h.calls.plain[0] != outside { // no function of the client's can be meant
		h.calls.plain = [2]*settings.State{outside, outside.Override("search_path", "pg_catalog, pg_temp")}
	}
	h.client.Use(h.calls.plain[1], h.client.Base())
	defer h.client.Use(outside, h.client.Base())
	st := h.calls.system[sql]
	if st == nil {
		if st, err = h.parsed(sql); err != nil {
			return nil, err
		}
		h.calls.system[sql] = st
	}
	result, err := h.Run(h.ctx, st, params, 0)
	if err != nil {
		return nil, err
	}
	return result.Rows, nil
}

// SystemOnce implements largeobject.Host.
func (h *functionHost) SystemOnce(sql string) ([][]types.Value, error) {
	defer delete(h.calls.system, sql)
	return h.System(sql)
}

// NewOID implements largeobject.Host.
func (h *functionHost) NewOID() (uint32, error) {
	oids, err := h.db.OIDs.Take(h.ctx, 1, h.client.Settings().CommitTimeout)
	if err == nil {
		h.db.OIDs.Give(catalog.OIDs{Next: oids.Next + 1, End: oids.End})
	}
	return oids.Next, err
}

// BeyondSnapshot implements largeobject.Host.
func (h *functionHost) BeyondSnapshot() (done func()) { return h.client.BeyondSnapshot() }

// CheckWritable implements largeobject.Host.
func (h *functionHost) CheckWritable(command string) error { return h.client.CheckWritable(command) }

// Role implements largeobject.Host.
func (h *functionHost) Role() uint32 { return h.client.Settings().Identity().Current }

// DefaultACL implements largeobject.Host.
func (h *functionHost) DefaultACL() acl.List {
	cat, me := h.authority()
	for _, d := range cat.Defaults {
		if d.Role == me && d.Kind == acl.LargeObject {
			return d.List
		}
	}
	return nil
}

// May implements largeobject.Host.
func (h *functionHost) May(owner uint32, list acl.List, all acl.Rights) bool {
	cat, me := h.Session.authority()
	if all == 0 || list == nil || cat.Attributes(me).Superuser {
		return cat.ActsAs(me, owner) || h.client.Settings().Is("lo_compat_privileges", "on")
	}
	return list.Of(cat.Inherited(me), owner)&all == all || h.client.Settings().Is("lo_compat_privileges", "on")
}

// tableFunction runs a function of the extension tablefunc. defined are the columns that the query wants.
func (s *Session) tableFunction(ctx context.Context, f *builtin.Function, defined []byte, args []types.Value) ([][]types.Value, error) {
	h, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return nil, err
	}
	defer leave()
	var want []types.RecordField
	for r := types.ReadRecord(defined); r.Next(); {
		want = append(want, types.RecordField{Type: r.Type, Typmod: r.Typmod})
	}
	if want == nil {
		want = []types.RecordField{{Type: f.Result, Typmod: -1}}
	}
	rows, err := (&tablefunc.Call{Query: h.texts, Width: len(want), Memory: s.start.Memory}).Run(f.Name, args)
	for _, row := range rows {
		for i := 0; i < len(row) && err == nil; i++ {
			if !row[i].IsNull() {
				row[i], err = types.ParseText(want[i].Type, want[i].Typmod, row[i].Bytes, h.Env())
			}
		}
	}
	return rows, err
}

// texts is tablefunc.Call.Query.
func (h *functionHost) texts(sql string) ([][]types.Value, int, error) {
	st, err := h.parsed(sql)
	if err != nil {
		return nil, 0, err
	}
	result, err := h.Run(h.ctx, st, nil, 0)
	if err != nil {
		return nil, 0, inBody(err, sql)
	}
	for _, row := range result.Rows {
		for i, f := range result.Fields {
			if !row[i].IsNull() {
				row[i] = types.TextBytes(types.AppendText(nil, f.Type.OID, f.Type.Typmod, row[i], h.Env()))
			}
		}
	}
	return result.Rows, len(result.Fields), nil
}

// AlterLargeObjects implements txn.Host.
func (h *host) AlterLargeObjects(ctx context.Context, c ddl.LargeObjectChange) error {
	return largeobject.Alter(&functionHost{Session: (*Session)(h), ctx: ctx}, c)
}
