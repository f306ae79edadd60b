package catalog

import (
	"fmt"
	"slices"

	"polyreme/pgsql/types"
)

// The operator classes and families that schemas declare. opclass.go has those of the system and of extensions.
// https://www.postgresql.org/docs/15/xindex.html

// The classes of operator classes, of their families, and of the operators and functions that are members of a family.
const (
	PgOpclassOID  uint32 = 2616
	PgOpfamilyOID uint32 = 2753
	PgAmopOID     uint32 = 2602
	PgAmprocOID   uint32 = 2603
)

// OperatorFamily is a row of pg_opfamily.
type OperatorFamily struct{ Method uint32 }

// OperatorClass is a row of pg_opclass. It is never the default of its type.
type OperatorClass struct {
	Method, Family uint32
	Input, Storage types.OID // Storage is 0 where it is the same
	Default        bool      // only a class of a base type can be
}

// FamilyMember is a row of pg_amop or pg_amproc. The name of its entity is the OID of its family.
type FamilyMember struct {
	MemberKey
	Method, Family uint32 // Method is only kept for an operator
	Object         uint32 // the operator or the function
	SortFamily     uint32 // that of FOR ORDER BY, else 0
	Class          uint32 // the operator class that cannot be without it, else 0
}

// MemberKey tells a member from the others of its family.
type MemberKey struct {
	Function    bool
	Number      int
	Left, Right types.OID
}

// Word is "operator" or "function".
func (k MemberKey) Word() string {
	if k.Function {
		return "function"
	}
	return "operator"
}

// Entity returns the member as an entity that has no OID yet.
func (m *FamilyMember) Entity() Entity {
	if m.Function {
		return Entity{Class: PgAmprocOID, Name: oidText(m.Family), Definition: m}
	}
	return Entity{Class: PgAmopOID, Name: oidText(m.Family), Definition: m}
}

// Method returns the access method of an operator class or family, else 0.
func (x *Entity) Method() uint32 {
	switch def := x.Definition.(type) {
	case *OperatorFamily:
		return def.Method
	case *OperatorClass:
		return def.Method
	}
	return 0
}

// FamilyMember returns the member of a declared family with a key, or nil.
func (c *Catalog) FamilyMember(family uint32, key MemberKey) *Entity {
	like := (&FamilyMember{MemberKey: key, Family: family}).Entity()
	for _, x := range c.EntitiesNamed(like.Class, like.Name) {
		if x.Definition.(*FamilyMember).MemberKey == key {
			return x
		}
	}
	return nil
}

// OperatorGroupIn returns the operator class or family with a name and an access method in a schema, or nil.
// It also finds those of the system and of extensions, whose definitions have only the access method.
func (c *Catalog) OperatorGroupIn(class, schema, method uint32, name string) *Entity {
	like := &Entity{Class: class, Name: name, Schema: schema, Owner: BootstrapUserOID, Definition: &OperatorFamily{Method: method}}
	if class == PgOpclassOID {
		like.Definition = &OperatorClass{Method: method}
	}
	catalog := c.className(class)
	for f, home := range c.builtinRows(catalog, nameColumns[catalog]) {
		if home == schema && f[1] == name && fieldOID(f[2]) == method {
			like.OID = fieldOID(f[0])
			return like
		}
	}
	return c.Rival(like)
}

// ResolveOperatorGroup is ResolveNamed for an operator class or family.
func (c *Catalog) ResolveOperatorGroup(class, method uint32, path, name []string) *Entity {
	return c.resolve(path, name, func(schema uint32) *Entity { return c.OperatorGroupIn(class, schema, method, name[len(name)-1]) })
}

// groupName is the name of an operator class or family as the search path requires it.
func (p *Printer) groupName(x *Entity) string {
	if found := p.Catalog.ResolveOperatorGroup(x.Class, x.Method(), p.Path, []string{x.Name}); found != nil && found.OID == x.OID {
		return QuoteIdent(x.Name)
	}
	return QualifiedName(p.Catalog.SchemaByOID(x.Schema).Name, x.Name)
}

// SortsAsDefault tells whether a declared class of B-trees has the five operators of the default class of its type.
func (c *Catalog) SortsAsDefault(class *OperatorClass) bool {
	family, _ := c.builtinRow("pg_opclass", "opcfamily", DefaultOpClass("btree", class.Input))
	same := 0
	for f := range c.builtinRows("pg_amop", "amopfamily amopstrategy amopopr") {
		if family == nil || f[1] != family[0] {
			continue
		}
		own := c.FamilyMember(class.Family, MemberKey{Number: int(fieldOID(f[2])), Left: class.Input, Right: class.Input})
		if own != nil && own.Definition.(*FamilyMember).Object == fieldOID(f[3]) {
			same++
		}
	}
	return same == 5
}

// SeededHash is the number of the support function that hashes a value with a seed.
const SeededHash = 2

// PartitionHasher returns the member that hashes the partition keys of a declared operator class. It is nil where the
// class has none, and for the classes of the system.
func (c *Catalog) PartitionHasher(class uint32) *Entity {
	x := c.Named(PgOpclassOID, class)
	if x == nil || AccessMethodName(x.Method()) != "hash" {
		return nil
	}
	k := x.Definition.(*OperatorClass)
	return c.FamilyMember(k.Family, MemberKey{Function: true, Number: SeededHash, Left: k.Input, Right: k.Input})
}

// HashFunctions returns the function of the PartitionHasher for each column of a key, or 0. It is nil if no column has one.
func (c *Catalog) HashFunctions(k *PartitionKey) (functions []uint32) {
	for i, column := range k.Columns {
		if x := c.PartitionHasher(column.OpClass); x != nil {
			if functions == nil {
				functions = make([]uint32, len(k.Columns))
			}
			functions[i] = x.Definition.(*FamilyMember).Object
		}
	}
	return functions
}

// KeyUses tells whether a partition key, which may be nil, has an operator class or is hashed by a member of a family.
func (c *Catalog) KeyUses(k *PartitionKey, x *Entity) bool {
	return k != nil && slices.ContainsFunc(k.Columns, func(column KeyColumn) bool {
		return column.OpClass == x.OID || c.PartitionHasher(column.OpClass) == x
	})
}

var (
	pgOpfamily = newTable("pg_opfamily", `oid* opfname opfnamespace opfowner opfmethod`)
	pgOpclass  = newTable("pg_opclass", `oid* opcname opcnamespace opcowner opcmethod opcfamily opcintype opcdefault opckeytype`)
	pgAmop     = newTable("pg_amop", `oid* amopfamily amoplefttype amoprighttype amopstrategy amopopr amopmethod amopsortfamily amoppurpose`)
	pgAmproc   = newTable("pg_amproc", `oid* amprocfamily amproclefttype amprocrighttype amprocnum amproc`)
)

// Needs implements Definition.
func (*OperatorFamily) Needs() []Named { return nil }

func (f *OperatorFamily) row(w *rowWriter, x *Entity) {
	w.add(pgOpfamily, cells{
		"oid": number(x.OID), "opfname": text(x.Name), "opfnamespace": number(x.Schema), "opfowner": number(x.Owner), "opfmethod": number(f.Method),
	})
}

func readOperatorFamily(v []types.Value) *Entity {
	return readInSchema(v, &OperatorFamily{oidOf(v[4])})
}

func (f *OperatorFamily) describe(p *Printer, x *Entity) string {
	return p.groupName(x) + " for access method " + AccessMethodName(f.Method)
}

// Needs implements Definition.
func (k *OperatorClass) Needs() []Named {
	return []Named{{PgOpfamilyOID, k.Family}, {PgTypeOID, uint32(k.Input)}, {PgTypeOID, uint32(k.Storage)}}
}

func (k *OperatorClass) row(w *rowWriter, x *Entity) {
	w.add(pgOpclass, cells{
		"oid": number(x.OID), "opcname": text(x.Name), "opcnamespace": number(x.Schema), "opcowner": number(x.Owner), "opcmethod": number(k.Method),
		"opcfamily": number(k.Family), "opcintype": number(k.Input), "opcdefault": flag(k.Default), "opckeytype": number(k.Storage),
	})
}

func readOperatorClass(v []types.Value) *Entity {
	return readInSchema(v, &OperatorClass{oidOf(v[4]), oidOf(v[5]), types.OID(oidOf(v[6])), types.OID(oidOf(v[8])), v[7].Bool()})
}

func (k *OperatorClass) describe(p *Printer, x *Entity) string {
	return p.groupName(x) + " for access method " + AccessMethodName(k.Method)
}

// Needs implements Definition.
func (m *FamilyMember) Needs() []Named {
	holder, object := Named{PgOpfamilyOID, m.Family}, Named{PgOperatorOID, m.Object}
	if m.Class != 0 {
		holder = Named{PgOpclassOID, m.Class}
	}
	if m.Function {
		object.Class = PgProcOID
	}
	return []Named{holder, object, {PgOpfamilyOID, m.SortFamily}, {PgTypeOID, uint32(m.Left)}, {PgTypeOID, uint32(m.Right)}}
}

func (m *FamilyMember) row(w *rowWriter, x *Entity) {
	if m.Function {
		w.add(pgAmproc, cells{
			"oid": number(x.OID), "amprocfamily": number(m.Family), "amproclefttype": number(m.Left), "amprocrighttype": number(m.Right),
			"amprocnum": number(m.Number), "amproc": number(m.Object),
		})
		return
	}
	purpose := byte('s')
	if m.SortFamily != 0 {
		purpose = 'o'
	}
	w.add(pgAmop, cells{
		"oid": number(x.OID), "amopfamily": number(m.Family), "amoplefttype": number(m.Left), "amoprighttype": number(m.Right),
		"amopstrategy": number(m.Number), "amopopr": number(m.Object), "amopmethod": number(m.Method), "amopsortfamily": number(m.SortFamily),
		"amoppurpose": char(purpose),
	})
}

func readFamilyMember(v []types.Value) *Entity {
	key := MemberKey{len(v) == len(pgAmproc.columns), int(v[4].Int64()), types.OID(oidOf(v[2])), types.OID(oidOf(v[3]))}
	m := &FamilyMember{MemberKey: key, Family: oidOf(v[1]), Object: oidOf(v[5])}
	if !key.Function {
		m.Method, m.SortFamily = oidOf(v[6]), oidOf(v[7])
	}
	return new(m.Entity())
}

// readRest reads which class the member is a part of.
func (m *FamilyMember) readRest(l *loader, x *Entity) error {
	const sql = "SELECT refobjid FROM pg_depend WHERE classid = ?1 AND objid = ?2 AND deptype = 'i'"
	return l.query(sql, []types.Value{number(x.Class), number(x.OID)}, func(v []types.Value) error {
		m.Class = oidOf(v[0])
		return nil
	})
}

func (m *FamilyMember) describe(p *Printer, _ *Entity) string {
	kind := types.RegoperatorOID
	if m.Function {
		kind = types.RegprocedureOID
	}
	object, _ := (&Functions{Current: func() *Catalog { return p.Catalog }}).Name(kind, m.Object, p.Path)
	left, right := p.TypeName(m.Left, types.TypmodUnknown), p.TypeName(m.Right, types.TypmodUnknown)
	return fmt.Sprintf("%d (%s, %s) of %s: %s", m.Number, left, right, p.Describe(p.Catalog.Entity(m.Family)), object)
}
