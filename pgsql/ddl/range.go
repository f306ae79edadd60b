package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateRange plans CREATE TYPE … AS RANGE.
func (d *Planner) CreateRange(s *ast.CreateRangeStmt) *Change {
	multi := slices.Clone(s.Name)
	if last := &multi[len(multi)-1]; strings.Contains(*last, "range") {
		*last = strings.Replace(*last, "range", "multirange", 1)
	} else {
		*last = catalog.DerivedName(*last, "", "multirange")
	}
	var elem, domain types.OID
	var typmod int32
	var collation uint32
	var difference, class []string
	for _, o := range s.Options {
		name, _ := o.Arg.(*ast.TypeName)
		if word, plain := o.Arg.(ast.DefString); plain {
			name = &ast.TypeName{Names: []string{string(word)}}
		}
		switch {
		case o.Name == "subtype" && name != nil:
			elem, typmod, domain = d.names.ValueType(name)
		case o.Name == "multirange_type_name" && name != nil:
			multi = name.Names
		case o.Name == "collation" && name != nil:
			collation = d.names.Collation(name.Names, -1).OID
		case o.Name == "subtype_opclass" && name != nil:
			class = name.Names
		case o.Name == "subtype_diff" && name != nil: // it only helps PostgreSQL's GiST
			difference = name.Names
		default:
			d.fail(-1, pgerr.Unsupported("attribute \"%s\" of a type of ranges is not supported", o.Name))
		}
	}
	if elem == 0 {
		d.failf(-1, pgerr.SyntaxError, "type attribute \"subtype\" is required")
	} else if types.RangeOID(elem, false, 0) == 0 || domain != 0 && (typmod >= 0 || types.ElemOf(elem) != 0) {
		d.fail(-1, pgerr.Unsupported("ranges of type %s are not supported", d.typeText(cmp.Or(domain, elem))))
	}
	if class != nil && d.ordersByPattern(elem, class) {
		collation = catalog.CCollationOID
	}
	d.checkRangeCollation(elem, collation)
	if difference != nil {
		d.names.Function(&ast.FuncCall{At: ast.NoPos, Name: difference}, []types.OID{elem, elem}, nil)
	}
	named := func(names []string) *catalog.Type {
		schema, name := d.newTypeName(names)
		return &catalog.Type{Schema: schema.OID, Name: name, ArrayName: d.Edit.ArrayName(schema.OID, name), Owner: d.names.Role().OID}
	}
	r, m := named(s.Name), named(multi)
	if r.Name == m.Name && r.Schema == m.Schema {
		d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists", r.Name)
	} else if r.Schema != m.Schema {
		d.fail(-1, pgerr.Unsupported("multiranges in another schema than their ranges are not supported"))
	}
	r.Subtype = domain
	d.Edit.NewRange(elem, collation != 0 && collation != catalog.DefaultCollationOID, r, m)
	return d.Finish()
}

// checkRangeCollation refuses one that does not compare bytes. 0 is none, or the default.
func (d *Planner) checkRangeCollation(elem types.OID, collation uint32) {
	switch {
	case !types.IsText(elem) && collation != 0:
		d.failf(-1, pgerr.WrongObjectType, "range collation specified but subtype does not support collation")
	case types.IsText(elem) && d.names.Catalog.Order(elem, cmp.Or(collation, catalog.DefaultCollationOID)).Collated():
		d.fail(-1, pgerr.Unsupported("ranges of texts in the order of a language are not supported").WithHint("Add collation = \"C\"."))
	}
}

// ordersByPattern tells whether the operator class of a type of ranges compares the bytes of texts. Any other has to be the default class.
func (d *Planner) ordersByPattern(elem types.OID, name []string) bool {
	x := d.findOperatorGroup(catalog.PgOpclassOID, &ast.ObjectWithArgs{Name: name, Using: "btree"}, false)
	byPattern := types.IsText(elem) && catalog.ByPattern(x.OID) && catalog.OpClassByOID(x.OID).Input == types.TextOID
	if !byPattern && x.OID != catalog.DefaultOpClass("btree", elem) {
		d.fail(-1, pgerr.Unsupported("ranges of type %s with the operator class \"%s\" are not supported", d.typeText(elem), x.Name).
			WithHint("Leave out subtype_opclass."))
	}
	return byPattern
}
