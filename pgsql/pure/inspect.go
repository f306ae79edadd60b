package pure

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Is tells whether an expression needs a session for nothing but pure functions. path is the search path under which clients call these.
func Is(cat *catalog.Catalog, path []string, x tree.Expr) bool {
	is := true
	var visit func(x tree.Expr) bool
	visit = func(x tree.Expr) bool {
		switch x := x.(type) {
		case *tree.Checked:
			is = is && len(x.Tests) == 0
		case *tree.Formula:
			tree.Walk(x.X, visit)
		case *tree.Call:
			if !x.Fn.Called() {
				is = is && x.Fn.Effects == 0
				break
			}
			is = is && isPureCall(cat, path, x)
			for _, arg := range x.Args {
				tree.Walk(arg, visit)
			}
			return false
		default:
			is = is && !tree.CallsUnseen(x)
		}
		return is
	}
	tree.Walk(x, visit)
	return is
}

func isPureCall(cat *catalog.Catalog, path []string, call *tree.Call) bool {
	f, actual := cat.Function(uint32(call.Fn.OID)), typesOf(call.Args)
	otherSetting := func(item string) bool { return !strings.HasPrefix(item, "search_path=") }
	if f.Language != "sql" && f.Language != "plpgsql" || f.Definer || slices.ContainsFunc(f.Config, otherSetting) ||
		slices.ContainsFunc(append(slices.Concat(actual, f.ArgTypes), f.ResultType), isOfUsers) {
		return false
	}
	in := inspector{scope{cat, slices.Concat(lookup.SearchPath(f, "", ""), path)}}
	body, err := plpgsql.CompileDeclared(plpgsql.SignatureOf(cat, f, "", actual), f, in) // The body must not rely on the name, which may change.
	return err == nil && body.OnlyComputes(in)
}

func typesOf(list []tree.Expr) (oids []types.OID) {
	for _, x := range list {
		oids = append(oids, x.Type())
	}
	return oids
}

func isOfUsers(oid types.OID) bool { return uint32(oid) >= catalog.FirstUserOID }

// inspector implements plpgsql.Inspector.
type inspector struct{ scope }

func (in inspector) Query(s *plpgsql.Statement) []plpgsql.Field {
	a, q, err := in.analyze(s)
	if err != nil {
		return nil
	}
	found := &a.Names().Found
	impure := found.Effects != 0 || found.Volatile || tree.QueryContains(q, varies) ||
		len(found.Relations)+len(found.Types)+len(found.Functions)+len(found.Extensions)+len(found.Entities) > 0
	tree.EachQuery(q, func(q *tree.Query) { impure = impure || planDecidesOrder(q) })
	if impure {
		return nil
	}
	return fieldsOf(q)
}

func (inspector) Converts(from, to types.OID) bool { return converts(from, to) }

// planDecidesOrder tells whether another plan could give the rows of a query in another order.
func planDecidesOrder(q *tree.Query) bool {
	return len(tree.Leaves(q.From...)) > 1 || len(q.Order) < len(q.Visible()) && (q.Distinct || q.On != nil || q.Group != nil || q.Op != ast.SetOpNone)
}

// varies tells whether a node may give sessions different results for the same operands.
func varies(x tree.Expr) bool {
	switch x := x.(type) {
	case *tree.Const: // It was read under the settings of a session.
		builtIn := x.OID == types.RegconfigOID && !isOfUsers(types.OID(x.Val.Int64()))
		return !x.Val.IsNull() && !builtIn && !readsAlike(x.OID)
	case *tree.Cast:
		return x.Run && !converts(x.X.Type(), x.OID)
	case *tree.Template:
		return x.Stable || hasVaryingOperand(x)
	case *tree.Call:
		return callVaries(x.Fn, x.Args)
	case *tree.Aggregate:
		return callVaries(x.Fn, x.Args)
	case *tree.WindowCall:
		return callVaries(x.Fn, x.Args)
	case *tree.Op:
		return callVaries(builtin.FunctionByOID(x.Op.Func), x.Args)
	case *tree.ArrayOp:
		return callVaries(builtin.FunctionByOID(x.Op.Func), nil)
	case *tree.Case, *tree.Choice, *tree.NullTest, *tree.Array, *tree.Subscript: // These only pass values on.
		return false
	}
	return hasVaryingOperand(x)
}

// hasVaryingOperand tells whether a node has an operand that it could print or compare under a setting.
func hasVaryingOperand(x tree.Expr) bool {
	for i := 0; x.Operand(i) != nil; i++ {
		if operand := *x.Operand(i); operand != nil && !printsAlike(operand.Type()) {
			return true
		}
	}
	return false
}

// printing are the functions that are STABLE only because they print values of any type.
var printing = regexp.MustCompile(`^(concat(_ws)?|format|array_to_(string|json)|anytextcat|textanycat|quote_(literal|nullable)|to_jsonb?|jsonb?_(build_.*|.*agg))$`)

func callVaries(f *builtin.Function, args []tree.Expr) bool {
	if f != nil && printing.MatchString(f.Name) {
		return slices.ContainsFunc(typesOf(args), func(oid types.OID) bool { return !printsAlike(oid) })
	}
	return f == nil || f.Volatility != 'i'
}

// converts tells whether a cast gives the same in all sessions.
func converts(from, to types.OID) bool {
	if c := types.CastLookup(from, to); c != nil && c.Method == 'f' {
		return typeconv.Immutable(from, to)
	}
	return from == to || printsAlike(from) && readsAlike(to)
}

// readsAlike tells whether no setting decides about the input of a type, or of its elements.
func readsAlike(oid types.OID) bool {
	oid = cmp.Or(types.ElemOf(oid), oid)
	return !isOfUsers(oid) && types.ByOID(oid) != nil && typeconv.Immutable(types.TextOID, oid)
}

// printsAlike is readsAlike for the output. PostgreSQL declares that of floats, shapes and bytea IMMUTABLE, although it has settings.
func printsAlike(oid types.OID) bool {
	oid = cmp.Or(types.ElemOf(oid), oid)
	return readsAlike(oid) && typeconv.Immutable(oid, types.TextOID) && types.ByOID(oid).Category != 'G' &&
		oid != types.Float4OID && oid != types.Float8OID && oid != types.ByteaOID
}
