package inverted

import (
	"encoding/binary"

	"polyreme/pgsql/types"
)

// withPaths adds @? and @@ to the class of jsonb. They ask for the keys of the constants that a jsonpath tests for equality.
func withPaths(documents *Class) *Class {
	class := *documents
	class.Operators = append(class.Operators, "@?", "@@")
	class.Query = func(op string, oid types.OID, v types.Value, meter *types.Meter) (Query, error) {
		if op != "@?" && op != "@@" {
			return documents.Query(op, oid, v, meter)
		}
		parsed, err := types.ParsePath(v.Bytes, types.DefaultEnv())
		if err != nil {
			return Query{}, err
		} else if op == "@@" {
			return nowhere.holds(parsed.First), nil
		}
		_, q := nowhere.follow(parsed.First)
		return q, nil
	}
	return &class
}

// nowhere stands for a place in a document whose names are not known.
const nowhere path = 0

// follow returns where some items lead, with p as the place of @, and what a document needs for them to give any value.
func (p path) follow(first *types.PathItem) (path, Query) {
	if first.Op == types.PathRoot {
		p = top
	} else if first.Op != types.PathCurrent {
		return nowhere, Query{}
	}
	var needs []Query
	for item := first.Next; item != nil; item = item.Next {
		switch {
		case item.Op == types.PathFilter:
			needs = append(needs, p.holds(item.Left))
		case item.Op == types.PathKey && p != nowhere:
			p = p.to(types.AppendJSONString(nil, item.Text))
		case item.Op != types.PathIndex && item.Op != types.PathAnyIndex:
			p = nowhere
		}
	}
	return p, And(needs...)
}

// holds returns what a document needs for a predicate to be true.
func (p path) holds(test *types.PathItem) Query {
	switch {
	case test.Next != nil:
	case test.Op == types.PathAnd:
		return And(p.holds(test.Left), p.holds(test.Right))
	case test.Op == types.PathOr:
		return Or(p.holds(test.Left), p.holds(test.Right))
	case test.Op == types.PathExists:
		_, q := p.follow(test.Left)
		return q
	case test.Op == types.PathEqual:
		return And(p.equals(test.Left, test.Right), p.equals(test.Right, test.Left))
	}
	return Query{}
}

// equals is holds for one side of an equality.
func (p path) equals(side, other *types.PathItem) Query {
	p, q := p.follow(side)
	if p == nowhere || other.Next != nil {
		return q
	}
	var text []byte
	switch other.Op {
	case types.PathNull, types.PathTrue, types.PathFalse:
		text = []byte(other.Op.String())
	case types.PathString:
		text = types.AppendJSONString(nil, other.Text)
	case types.PathNumber:
		text = binary.BigEndian.AppendUint64(nil, decimal(other.Number.Value().Bytes))
	default:
		return q
	}
	return And(q, All(p.to(text).key()))
}
