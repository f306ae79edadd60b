package session

import (
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn/plans"
)

// literalTypes are the types that constants have before their place decides.
var literalTypes = map[ast.ConstKind]uint32{
	ast.ConstInt4: uint32(types.Int4OID), ast.ConstInt8: uint32(types.Int8OID),
	ast.ConstNumeric: uint32(types.NumericOID), ast.ConstString: 0,
}

// normalized returns a plan that statements share which differ from sql only in
// constants, and the constants as its parameters. It returns nil where there
// is none: the statement must be planned by itself then, which also finds its
// errors.
func (s *Session) normalized(ctx context.Context, sql string) (*plans.Plan, []types.Value) {
	if !s.client.Settings().ConformingStrings {
		return nil, nil
	}
	text, literals, ok := parse.Normalize(sql)
	if !ok {
		return nil, nil
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return nil, nil
	}
	key, shared := s.sharedKey(text, nil)
	if !shared {
		return nil, nil
	}
	p := s.db.Plans.Get(key, cat)
	if p == nil {
		declared := make([]uint32, len(literals))
		for i := range literals {
			declared[i] = literalTypes[literals[i].Kind]
		}
		keySQL := parse.KeySQL(text)
		raws, err := parse.Parse(keySQL)
		if err != nil || len(raws) != 1 {
			return nil, nil
		}
		if p, err = s.client.Plan(ctx, raws[0], keySQL, declared, cat, s.client.Settings()); err != nil || p.Kind != plan.Read && p.Kind != plan.Write {
			return nil, nil
		}
		s.db.Plans.Put(key, p)
	}
	if p.NeedsConstants || !p.Bounded && p.IndexesExpressions {
		return nil, nil
	}
	params := make([]types.Value, len(literals))
	env := s.input.Begin(ctx, s.client).Metered(s.client.ValueEnv(cat))
	for i := range literals {
		if params[i], ok = literalValue(&literals[i], p.Params[i], env); !ok {
			return nil, nil
		}
	}
	return p, params
}

// literalValue converts a constant to the type that its place wants.
func literalValue(l *parse.Literal, oid types.OID, env *types.Env) (types.Value, bool) {
	switch l.Kind {
	case ast.ConstInt4, ast.ConstInt8:
		if oid == types.Int4OID || oid == types.Int8OID {
			return types.IntValue(l.Int), true
		}
		return types.Value{}, false
	}
	v, err := types.ParseText(oid, -1, []byte(l.Text), env)
	if err == nil && oid == types.JsonpathOID {
		err = builtin.CheckPatterns(v)
	}
	return v, err == nil
}
