package pure

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
)

// Formula returns one that runs the pure functions of another by itself. Several goroutines may call it at once.
func Formula(cat *catalog.Catalog, calling builtin.Formula) builtin.Formula {
	callers := sync.Pool{New: func() any { return &caller{host: newHost(cat)} }}
	return func(env *builtin.Env, args []types.Value) (types.Value, error) {
		c := callers.Get().(*caller)
		c.Session, env.Session = env.Session, c
		c.host.workFor(env)
		defer func() {
			if env.Session, c.Session = c.Session, nil; c.host.ctx.Context.Err() == nil {
				callers.Put(c)
			}
		}()
		return calling(env, args)
	}
}

// caller stands in for a session. It implements builtin.FunctionCaller.
type caller struct {
	builtin.Session
	host   *host
	bodies []body
}

// body is a function that is compiled for some types of its arguments.
type body struct {
	*plpgsql.Function
	callee builtin.Callee
	actual []types.OID
}

func (c *caller) CallFunction(callee builtin.Callee, args []types.Value) (types.Value, error) {
	f := c.host.catalog.Function(callee.OID)
	actual, args := plpgsql.SplitArguments(f, types.CloneRow(args))
	if f.Strict && slices.ContainsFunc(args, types.Value.IsNull) {
		return types.Value{}, nil
	}
	compiled, err := c.compile(f, callee, actual)
	if err != nil {
		return types.Value{}, err
	}
	got, err := plpgsql.Call(&c.host.ctx, compiled, c.host, args)
	if err != nil {
		return types.Value{}, cmp.Or(context.Cause(&c.host.ctx), err)
	}
	return got.Value, nil
}

func (c *caller) compile(f *catalog.Function, callee builtin.Callee, actual []types.OID) (*plpgsql.Function, error) {
	for _, b := range c.bodies {
		if b.callee == callee && slices.Equal(b.actual, actual) {
			return b.Function, nil
		}
	}
	signature := plpgsql.SignatureOf(c.host.catalog, f, c.host.nameOf(types.RegprocedureOID, int64(f.OID)), actual)
	signature.Collation = callee.Collation
	compiled, err := plpgsql.CompileDeclared(signature, f, c.host)
	if err == nil {
		c.bodies = append(c.bodies, body{compiled, callee, actual})
	}
	return compiled, err
}

func (*caller) CallSet(builtin.Callee, []byte, []types.Value) (builtin.KeptRows, error) {
	return nil, errImpure
}

func (*caller) BeginSet(builtin.Callee, []byte, []types.Value) (builtin.KeptRows, error) {
	return nil, errImpure
}
