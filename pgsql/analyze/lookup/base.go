package lookup

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// InternalBody is what the variables of a function's body implement to tell that the function was declared in the language internal.
type InternalBody interface{ Internal() bool }

func (l *Names) inInternalBody() bool {
	body, ok := l.Options.Variables.(InternalBody)
	return ok && body.Internal()
}

// storageCast returns the cast by which the body of such a function gets from a base type to the type that it is stored as, or back.
// It is nil anywhere else.
func (l *Names) storageCast(source, target types.OID) *catalog.Cast {
	if (types.IsBase(source) || types.IsBase(target)) && source != target && types.SameStorage(source, target) && l.inInternalBody() {
		return &catalog.Cast{Source: source, Target: target, Context: 'i', Method: 'b'}
	}
	return nil
}

// Shell returns the shell type that a name means, or nil.
func (l *Names) Shell(t *ast.TypeName) *catalog.Type {
	if t.PctType || len(t.ArrayBounds) > 0 || len(t.Names) == 1 && types.ByName(t.Names[0]) != nil {
		return nil
	}
	if found := l.DeclaredNamed(t.Names); found != nil && types.IsShell(found.OID) {
		l.UseType(found.OID)
		return found
	}
	return nil
}

// checkDefined refuses a shell type, and a modifier of a base type that takes none.
func (l *Names) checkDefined(oid types.OID, t *ast.TypeName) {
	if types.IsShell(oid) {
		l.Failf(t.Pos(), pgerr.UndefinedObject, "type \"%s\" is only a shell", l.TypeText(oid))
	} else if types.IsBase(oid) && len(t.Typmods) > 0 && l.Catalog.TypeByOID(oid).Form.Functions[catalog.TypeModIn] == 0 {
		l.Failf(t.Pos(), pgerr.SyntaxError, "type modifier is not allowed for type \"%s\"", strings.Join(t.Names, "."))
	}
}

// Unordered is types.Unordered, except that a base type has the order of its stored values once it has a default class for B-trees.
func (l *Names) Unordered(oid types.OID) bool {
	if !types.IsBase(oid) {
		return types.Unordered(oid)
	}
	return l.UseNamed(l.Catalog.DefaultClass("btree", oid)) == nil
}
