package session

import (
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

var _ builtin.Querier = (*functions)(nil)

// Query implements builtin.Querier.
func (f *functions) Query(sql string) (builtin.Result, error) {
	return f.ask(func(h *functionHost) (*plpgsql.Result, error) {
		st, err := h.parsed(sql)
		if err != nil {
			return nil, inBody(err, sql)
		}
		if sel, ok := st.Raw.Stmt.(*ast.SelectStmt); !ok || sel.HasInto() || sel.With.Changes() {
			return nil, pgerr.New(pgerr.FeatureNotSupported, "only a query that changes nothing is allowed here")
		}
		result, err := h.Run(h.ctx, st, nil, 0)
		if err != nil {
			return nil, inBody(err, sql)
		}
		return result, nil
	})
}

// Fetch implements builtin.Querier.
func (f *functions) Fetch(cursor string, count int64) (builtin.Result, error) {
	return f.ask(func(h *functionHost) (*plpgsql.Result, error) {
		return h.Fetch(&ast.FetchStmt{Direction: ast.FetchForward, Count: count, Cursor: cursor})
	})
}

// DescribeCursor implements builtin.Querier.
func (f *functions) DescribeCursor(cursor string) (builtin.Result, error) {
	return f.ask(func(h *functionHost) (*plpgsql.Result, error) {
		c, err := h.cursor(h.ctx, cursor)
		if err != nil {
			return nil, err
		}
		return &plpgsql.Result{Fields: fieldsOf(c.plan)}, nil
	})
}

// ask gets rows while a query runs.
func (f *functions) ask(get func(*functionHost) (*plpgsql.Result, error)) (all builtin.Result, err error) {
	err = f.client.Amid(func(ctx context.Context) error {
		h, leave, err := (*Session)(f).enterFunction(ctx, true)
		if err != nil {
			return err
		}
		defer leave()
		result, err := get(h)
		if err != nil {
			return err
		}
		for _, field := range result.Fields {
			all.Fields = append(all.Fields, types.RecordField{Name: field.Name, Type: field.Type.OID, Typmod: field.Type.Typmod})
		}
		all.Rows = result.Rows
		return nil
	})
	return all, err
}
