package expr

import (
	"math/rand/v2"
	"slices"
	"testing"

	"polyreme/pgsql/builtin"
	_ "polyreme/pgsql/extension/bundled"
	"polyreme/pgsql/types"
)

func TestSlotsAreSets(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	some := func() (list []Slot) {
		from := random.IntN(200)
		for range random.IntN(6) {
			list = append(list, Slot(from+random.IntN(150)))
		}
		return list
	}
	set := func(list []Slot) []Slot { return slices.Compact(slices.Sorted(slices.Values(list))) }
	for range 2000 {
		a, b := some(), some()
		only := set(slices.DeleteFunc(slices.Clone(a), func(s Slot) bool { return slices.Contains(b, s) }))
		both := set(slices.DeleteFunc(slices.Clone(a), func(s Slot) bool { return !slices.Contains(b, s) }))
		x, y := SlotsOf(a...), SlotsOf(b...)
		if !slices.Equal(x.Union(y).List(), set(slices.Concat(a, b))) || !slices.Equal(x.Without(y).List(), only) || !slices.Equal(x.Intersect(y).List(), both) ||
			x.Meets(y) != (len(both) > 0) || x.Within(y) != (len(only) == 0) || x.Without(y).Key() != SlotsOf(only...).Key() {
			t.Fatalf("%v and %v", a, b)
		}
	}
}

// randomCondition returns a condition over the slots 1 and 2.
func randomCondition(random *rand.Rand, depth int) *Expr {
	operand := func() *Expr {
		return []*Expr{ColumnAt(1, types.Int8OID), ColumnAt(2, types.Int8OID), Constant(types.IntValue(1), types.Int8OID), Null}[random.IntN(4)]
	}
	switch kind := random.IntN(3 + 3*min(depth, 1)); kind {
	case 0:
		return NullTest(operand())
	case 1:
		return Node(In, types.BoolOID, operand(), operand(), operand())
	case 2:
		ops := []Comparison{Less, LessOrEqual, Equal, NotEqual, Greater, GreaterOrEqual, Distinct, NotDistinct}
		return Compared(operand(), ops[random.IntN(len(ops))], operand(), Order{})
	case 3:
		return Negated(randomCondition(random, depth-1))
	default:
		return connect([]Kind{And, Or}[kind-4], []*Expr{randomCondition(random, depth-1), randomCondition(random, depth-1)})
	}
}

// What the planner concludes of a condition holds for all values, with SQL's three truth values.
func TestConclusionsHold(t *testing.T) {
	random, values := rand.New(rand.NewPCG(2, 2)), []types.Value{{}, types.IntValue(0), types.IntValue(1), types.IntValue(2)}
	rejecting := 0
	for n := range 2000 {
		var c Compiler
		c.NewSlots(2)
		x := randomCondition(random, 3)
		value, negated, passes, rejects := c.Eval(x), c.Eval(Negated(x)), c.Filter([]*Expr{x}), Rejects(x, SlotsOf(1))
		var f Frame
		f.Init(c.Layout, builtin.NewEnv(), nil)
		for _, f.Slots[1] = range values {
			for _, f.Slots[2] = range values {
				v, not := value(&f), negated(&f)
				holds := !v.IsNull() && v.Bool()
				if v.IsNull() != not.IsNull() || !v.IsNull() && v.Bool() == not.Bool() || passes(&f) != holds || rejects && f.Slots[1].IsNull() && holds {
					t.Fatalf("condition %d is wrong for %v", n, f.Slots[1:])
				}
			}
		}
		if rejects {
			rejecting++
		}
	}
	if rejecting < 100 {
		t.Errorf("only %d conditions are known to reject NULL", rejecting)
	}
}

func TestTemplates(t *testing.T) {
	text := func(s string) *Expr { return Constant(types.TextValue(s), types.TextOID) }
	for sql, want := range map[string]string{
		"($1 || '-' || $2)": "ab-cd",
		"CAST(20 - 2 * 3 - (length($1) + 7) / 2 >> 1 & 7 AS TEXT)":   "5",
		"iif(3 IN (1,3) AND NOT 2 IN (1,3), max($1,$2), '')":         "cd",
		"substr($1, -1) || substr($2, 1, 1) || substr($2, 0, 1)":     "bc",
		"substr($1, -2, 1) || substr($1, -3, 1) || substr($1, 3, 1)": "a",
		"text_reverse($1 || $2)":                                     "dcba",
		"CASE WHEN $1 < $2 AND NOT $1 IS NULL THEN $2 END":           "cd",
		"CASE $1 WHEN $2 THEN 'same' ELSE 'other' END":               "other",
		"coalesce(nullif($1, 'ab'), iif($1 <> $2, $2, NULL))":        "cd",
	} {
		var c Compiler
		eval := c.Eval(c.Expand(Template{SQL: sql, Args: []*Expr{text("ab"), text("cd")}, Result: types.TextOID}))
		var f Frame
		if f.Init(c.Layout, builtin.NewEnv(), nil); string(eval(&f).Bytes) != want {
			t.Errorf("%s gives %q, want %q", sql, eval(&f).Bytes, want)
		}
	}
	if x := new(Compiler).Expand(Template{SQL: "(SELECT $1)", Args: []*Expr{text("a")}}); x.Kind != Lookup || x.Name != "SELECT (SELECT ?1)" {
		t.Errorf("a query is of kind %d: %s", x.Kind, x.Name)
	}
}

func TestEqualValuesHaveOneHash(t *testing.T) {
	citext := builtin.FunctionsOf("citext")[0].Result // of citextin
	for _, c := range []struct {
		oid  types.OID
		a, b types.Value
	}{
		{types.NumericOID, types.TextValue("1.50"), types.TextValue("1.5")},
		{citext, types.TextValue("Ärger"), types.TextValue("äRGER")},
		{types.Float8OID, types.FloatValue(3), types.IntValue(3)},
	} {
		var scratch []byte
		if o := OrderOf(c.oid, types.Order{}); !o.Hashable() || !o.Same(&c.a, &c.b) || o.Hash(0, &c.a, &scratch) != o.Hash(0, &c.b, &scratch) {
			t.Errorf("%v and %v differ", c.a, c.b)
		}
	}
}

// The keys of indexes are computed without a connection to SQLite.
func TestImmutableFunctionsAreNoLookups(t *testing.T) {
	var looksUp func(x *Expr) bool
	looksUp = func(x *Expr) bool { return x.Kind == Lookup || slices.ContainsFunc(x.Args, looksUp) }
	tried := 0
	for oid := range types.OID(1 << 16) {
		f := builtin.FunctionByOID(oid)
		if f == nil || f.SQL == "" || f.Kind != 'f' || f.Volatility != 'i' || f.ReturnsSet || f.OneRow {
			continue
		}
		var args []*Expr
		for i, of := range f.Args {
			args = append(args, ColumnAt(Slot(i), of))
		}
		if tried++; looksUp(new(Compiler).Expand(Template{SQL: f.SQL, Args: args, Result: f.Result})) {
			t.Errorf("only SQLite can compute %s: %s", f.Name, f.SQL)
		}
	}
	if tried < 1000 {
		t.Errorf("only %d functions were tried", tried)
	}
}
