package plpgsql

import (
	"context"
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

func (p *parser) call() statement {
	s := &callProcedure{place: p.place(strings.ToUpper(p.tok().Text))}
	s.statement = p.query(";")
	p.expect(";")
	return s
}

// callProcedure runs CALL or DO. (exec_stmt_call)
func (c *call) callProcedure(ctx context.Context, s *callProcedure) error {
	got, err := c.run(ctx, s.statement, 1)
	if err != nil || len(got.Rows) == 0 {
		return err
	}
	called, ok := s.statement.raw.Stmt.(*ast.CallStmt)
	if !ok {
		return nil
	}
	for i, number := range got.Outs {
		name := got.Fields[i].Name
		to, ok := s.statement.scope.writable(argumentOf(called.Call, number, name))
		if !ok {
			return pgerr.New(pgerr.SyntaxError, "procedure parameter \"%s\" is an output parameter but corresponding argument is not writable", name)
		}
		if err := c.set(ctx, to, &got.Rows[0][i], got.Fields[i].Type); err != nil {
			return err
		}
	}
	return nil
}

// argumentOf returns what a call gives an argument, nil for nothing.
func argumentOf(call *ast.FuncCall, number int, name string) ast.Expr {
	for i, x := range call.Args {
		if named, ok := x.(*ast.NamedArg); ok {
			if named.Name == name {
				return named.X
			}
		} else if i == number {
			return x
		}
	}
	return nil
}

// writable returns the variable that an expression is.
func (s *scope) writable(x ast.Expr) (to target, ok bool) {
	ref, ok := x.(*ast.ColumnRef)
	if !ok || ref.Star {
		return to, false
	}
	number, rest, ok := s.find(ref.Names)
	if !ok || len(rest) > 1 || s.function.variables[number].constant {
		return to, false
	}
	return target{variable: number, field: mentionOf(number, rest).field}, true
}
