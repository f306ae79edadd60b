package ddl

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// familyChange holds the operators and functions that one statement adds to an operator family.
type familyChange struct {
	*Planner
	family  *catalog.Entity
	method  string
	input   types.OID // that of the class which the statement makes, else 0
	members []*catalog.FamilyMember
}

// AlterOpFamily plans ALTER OPERATOR FAMILY with ADD or DROP.
func (d *Planner) AlterOpFamily(s *ast.AlterOpFamilyStmt) *Change {
	c := &familyChange{Planner: d, family: d.ownEntity(ast.ObjectOpFamily, nil, &s.Family), method: s.Family.Using}
	d.mustBeSuperuser("alter an operator family")
	if s.Drop {
		c.drop(s.Items)
		return d.Finish()
	}
	for i := range s.Items {
		switch item := &s.Items[i]; {
		case item.Storage != nil:
			d.failf(-1, pgerr.SyntaxError, "STORAGE cannot be specified in ALTER OPERATOR FAMILY")
		case !item.Function && item.Object.Args == nil:
			d.failf(-1, pgerr.SyntaxError, "operator argument types must be specified in ALTER OPERATOR FAMILY")
		default:
			c.read(item)
		}
	}
	c.add(0)
	return d.Finish()
}

func (c *familyChange) invalid(format string, args ...any) {
	c.failf(-1, pgerr.InvalidObjectDefinition, format, args...)
}

// invalidSupport is invalid with a text about support functions. At level 18 those of B-trees are called so for any ordering method.
func (c *familyChange) invalidSupport(text string) {
	if c.names.Catalog.Level.Has(level.Catalogs) && !strings.HasPrefix(text, "btree skip") {
		text = strings.Replace(text, "btree", "ordering", 1)
	}
	c.invalid("%s", text)
}

// key checks the number of an item, and reads the types that follow it.
func (c *familyChange) key(item *ast.OpClassItem) catalog.MemberKey {
	key, method := catalog.MemberKey{Function: item.Function, Number: item.Number}, builtin.AccessMethodNamed(c.method)
	last := cmp.Or(method.Strategies, math.MaxInt16)
	if key.Function {
		if last = method.Functions; c.method == "btree" && c.names.Catalog.Level.Has(level.Catalogs) {
			last = skipSupport
		}
	}
	if key.Number < 1 || key.Number > last {
		c.invalid("invalid %s number %d, must be between 1 and %d", key.Word(), key.Number, last)
	}
	if n := len(item.Types); n > 2 {
		c.failf(-1, pgerr.SyntaxError, "one or two argument types must be specified")
	} else if n > 0 {
		key.Left, key.Right = c.names.SignatureType(item.Types[0]), c.names.SignatureType(item.Types[n-1])
	}
	return key
}

// operands is how messages write the types of a member.
func (c *familyChange) operands(key catalog.MemberKey) string {
	return "(" + c.typeText(key.Left) + "," + c.typeText(key.Right) + ")"
}

// read takes in an item that is added.
func (c *familyChange) read(item *ast.OpClassItem) {
	m := &catalog.FamilyMember{MemberKey: c.key(item), Family: c.family.OID}
	if m.Function {
		c.readFunction(m, item)
	} else {
		c.readOperator(m, item)
	}
	if slices.ContainsFunc(c.members, func(other *catalog.FamilyMember) bool { return other.MemberKey == m.MemberKey }) {
		c.invalid("%s number %d for %s appears more than once", m.Word(), m.Number, c.operands(m.MemberKey))
	}
	c.members = append(c.members, m)
}

func (c *familyChange) readOperator(m *catalog.FamilyMember, item *ast.OpClassItem) {
	operands := [2]types.OID{c.input, c.input}
	if item.Object.Args != nil {
		operands = c.operandTypes(&item.Object)
	}
	m.Method, m.Object, m.Left, m.Right = c.family.Method(), c.operatorWith(item.Object.Name, operands), operands[0], operands[1]
	op := c.names.Catalog.AnyOperator(m.Object)
	c.names.UseNamed(c.names.Catalog.Entity(m.Object))
	switch {
	case op == nil:
		name := ast.Operator{Name: strings.Join(item.Object.Name, ".")}
		c.failf(-1, pgerr.UndefinedFunction, "operator does not exist: %s", typeconv.OperatorSignature(name, m.Left, m.Right, c.typeText))
	case m.Left == 0:
		c.invalid("index operators must be binary")
	case item.OrderBy != nil:
		m.SortFamily = c.findOperatorGroup(catalog.PgOpfamilyOID, &ast.ObjectWithArgs{Name: item.OrderBy, Using: "btree"}, false).OID
		if !builtin.AccessMethodNamed(c.method).CanOrderByOperator {
			c.invalid("access method \"%s\" does not support ordering operators", c.method)
		}
	case op.Result != types.BoolOID:
		c.invalid("index search operators must return boolean")
	}
}

// supportFunction is what a support function of B-trees or of hash indexes has to look like.
type supportFunction struct {
	args                  int
	result                types.OID
	wrongArgs, wrongValue string
	left, right           int // the arguments whose types it is for; -1 if they do not tell
}

// supportFunctions has them by access method and number.
var supportFunctions = map[string]map[int]supportFunction{
	"btree": {
		1: {2, types.Int4OID, "btree comparison functions must have two arguments", "btree comparison functions must return integer", 0, 1},
		2: {1, types.VoidOID, "btree sort support functions must accept type \"internal\"", "btree sort support functions must return void", -1, -1},
		3: {5, types.BoolOID, "btree in_range functions must have five arguments", "btree in_range functions must return boolean", 0, 2},
		4: {1, types.BoolOID, "btree equal image functions must have one argument", "btree equal image functions must return boolean", -1, -1},
		6: {1, types.VoidOID, "btree skip support functions must accept type \"internal\"", "btree skip support functions must return void", -1, -1},
	},
	"hash": {
		1: {1, types.Int4OID, "hash function 1 must have one argument", "hash function 1 must return integer", 0, 0},
		2: {2, types.Int8OID, "hash function 2 must have two arguments", "hash function 2 must return bigint", 0, 0},
	},
}

// equalImage is the number of the function by which a B-tree may merge duplicates.
const equalImage = 4

// skipSupport is the number of the function by which a B-tree of PostgreSQL 18 steps to the next value.
const skipSupport = 6

func (c *familyChange) readFunction(m *catalog.FamilyMember, item *ast.OpClassItem) {
	m.Object = c.FunctionOID(ast.ObjectFunction, &item.Object, false)
	fn := c.names.FunctionByOID(m.Object)
	want, known := supportFunctions[c.method][m.Number]
	switch {
	case m.Number == builtin.AccessMethodNamed(c.method).OptionsFunction:
		c.checkOptionsFunction(m, fn)
	case !known:
	case len(fn.Args) != want.args:
		c.invalidSupport(want.wrongArgs)
	case fn.Result != want.result:
		c.invalidSupport(want.wrongValue)
	case m.Number == equalImage && m.Left != m.Right:
		c.invalidSupport("btree equal image functions must not be cross-type")
	case m.Number == skipSupport && m.Left != m.Right:
		c.invalidSupport("btree skip support functions must not be cross-type")
	case m.Left == 0 && want.left >= 0:
		m.Left, m.Right = fn.Args[want.left], fn.Args[want.right]
	}
	if m.Left, m.Right = cmp.Or(m.Left, c.input), cmp.Or(m.Right, c.input); m.Left == 0 {
		c.invalid("associated data types must be specified for index support function")
	}
}

func (c *familyChange) checkOptionsFunction(m *catalog.FamilyMember, fn *builtin.Function) {
	switch {
	case c.input != 0 && m.Left != 0 && (m.Left != c.input || m.Right != c.input):
		c.invalid("associated data types for operator class options parsing functions must match opclass input type")
	case m.Left != m.Right:
		c.invalid("left and right associated data types for operator class options parsing functions must match")
	case fn.Result != types.VoidOID || !slices.Equal(fn.Args, []types.OID{types.InternalOID}):
		c.fail(-1, pgerr.New(pgerr.InvalidObjectDefinition, "invalid operator class options parsing function").
			WithHint("Valid signature of operator class options parsing function is (internal) RETURNS void."))
	}
}

// add puts the members into the family. class is the one that the statement makes, or 0.
func (c *familyChange) add(class uint32) {
	c.Edit.Entity(c.family.OID) // two statements that add the same member conflict over it
	for _, m := range c.members {
		if c.names.Catalog.FamilyMember(m.Family, m.MemberKey) != nil {
			c.failf(-1, pgerr.DuplicateObject, "%s %d%s already exists in operator family \"%s\"", m.Word(), m.Number, c.operands(m.MemberKey), c.family.Name)
		}
		if c.isRequired(m) {
			m.Class = class
		}
		c.Edit.NewEntity(m.Entity())
	}
}

// isRequired tells whether a class cannot be without a member. The others belong only to the family, and can be dropped from it.
func (c *familyChange) isRequired(m *catalog.FamilyMember) bool {
	method := builtin.AccessMethodNamed(c.method)
	if m.Left != m.Right && supportFunctions[c.method] != nil {
		return false
	}
	if m.Function {
		return method.RequiredFunctions == nil || slices.Contains(method.RequiredFunctions, m.Number)
	}
	return method.RequiredFunctions == nil || supportFunctions[c.method] != nil
}

func (c *familyChange) drop(items []ast.OpClassItem) {
	drop := newDropper(c.Planner, ast.Restrict)
	for i := range items {
		key := c.key(&items[i])
		x := c.names.Catalog.FamilyMember(c.family.OID, key)
		if x == nil {
			c.failf(-1, pgerr.UndefinedObject, "%s %d%s does not exist in operator family \"%s\"", key.Word(), key.Number, c.operands(key), c.family.Name)
		}
		name := c.printer().Describe(x)
		if class := c.names.Catalog.Entity(x.Definition.(*catalog.FamilyMember).Class); class != nil {
			drop.required(name, c.printer().Describe(class))
		}
		drop.roots = append(drop.roots, root{name: name, entity: x})
	}
	drop.run()
}
