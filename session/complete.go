package session

import (
	"context"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// Changes of the schema that the session completes before they are planned.

func (s *Session) portalOf(ctx context.Context, raw ast.RawStmt, text string) (*portal, error) {
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	planned, err := s.planRaw(ctx, raw, text, nil, cat)
	return &portal{Portal: txn.Portal{Plan: planned}, started: true}, err
}

// withComputedBounds runs a statement with the values of its partition bounds in their place.
func (s *Session) withComputedBounds(ctx context.Context, p *portal, last bool, r *pgwire.Reply) (bool, error) {
	var err error
	raw := p.Plan.Raw
	raw.Stmt = ast.WithBounds(raw.Stmt, func(e ast.Expr) ast.Expr {
		switch e.(type) {
		case *ast.ColumnRef, *ast.Const:
		default:
			if err == nil {
				e, err = s.asConstant(ctx, p.Plan, e)
			}
		}
		return e
	})
	if err != nil {
		return true, err
	}
	inner, err := s.portalOf(ctx, raw, p.Plan.Text)
	if err != nil {
		return true, err
	}
	if inner.Plan.Kind == plan.Utility {
		return true, pgerr.Unsupported("this partition bound is not supported").WithHint("Write it as a constant of the type of the key.")
	}
	return s.run(ctx, inner, 0, last, r)
}

// asConstant computes an expression of a statement, and returns its value as text with a cast to its type.
func (s *Session) asConstant(ctx context.Context, of *plans.Plan, e ast.Expr) (ast.Expr, error) {
	selecting := func(x ast.Expr) (*portal, error) {
		raw := of.Raw
		raw.Stmt = &ast.SelectStmt{Targets: []ast.ResTarget{{At: ast.NoPos, Value: x}}}
		return s.portalOf(ctx, raw, of.Text)
	}
	typed, err := selecting(e)
	if err != nil {
		return nil, err
	}
	p, err := selecting(&ast.TypeCast{At: ast.NoPos, X: e, Type: &ast.TypeName{At: ast.NoPos, Names: []string{"pg_catalog", "text"}}})
	if err != nil {
		return nil, err
	}
	if p.Plan.Kind != plan.Read {
		return nil, pgerr.Unsupported("a partition bound that changes something is not supported")
	}
	if err := s.client.Read(ctx, &p.Portal); err != nil {
		return nil, err
	}
	defer p.Close()
	if _, err := p.Rows.Next(); err != nil {
		return nil, err
	}
	value := "NULL"
	if v := p.Rows.Column(0); !v.IsNull() {
		value = "'" + strings.ReplaceAll(string(v.Bytes), "'", "''") + "'"
	}
	return parse.ParseExpr(value + "::" + (&catalog.Printer{Catalog: p.Plan.Catalog}).TypeName(typed.Plan.Columns[0].Type, -1))
}
