package catalog

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
)

// The names in a body with RETURN or BEGIN ATOMIC
//
// Such a body means what it meant at CREATE FUNCTION, whoever calls it. Other texts of the catalog have marks in the place of names, but
// release 0.3.0 reads a body as plain SQL, and a body may be a statement that has no place for a mark, as in CASE x WHEN or a cast that
// nobody has written. So pg_proc.prosqlbody has plain SQL, and a comment before its first statement or expression lists what the names mean:
//
//	SELECT /*bound 1255:public.f:16400 2617:%3D%3D%3D:16410*/public.f((a === b))
//
// Each item is a class, a name in the escapes of a URL, and an OID. The rest of a body is printed from a syntax tree, so it has no other
// comment. A body without the comment was stored by release 0.3.0 or an earlier one.

// Binding says which object a name in a body means. A function or an operator has one for each of its overloads that the body uses.
type Binding struct {
	// Class is that of the object. For a constant of regclass or its kin it is the OID of that type.
	Class uint32
	// Name is the one in the body, with its schema if it has one there. A cast has its definition here (CastBinding), and an extension
	// whose operators are in sight has nothing.
	Name string
	OID  uint32
}

// namedByConstant gives the class of the objects that the constants of a type name, if the search path has a say in that.
var namedByConstant = map[types.OID]uint32{
	types.RegclassOID: PgClassOID, types.RegtypeOID: PgTypeOID, types.RegprocOID: PgProcOID, types.RegprocedureOID: PgProcOID,
	types.RegoperOID: PgOperatorOID, types.RegoperatorOID: PgOperatorOID, types.RegcollationOID: PgCollationOID,
	types.RegconfigOID: PgTSConfigOID, types.RegdictionaryOID: PgTSDictOID,
}

// ClassNamedBy returns the class of the objects in schemas that the constants of a type name, or 0 if they name none.
func ClassNamedBy(constant types.OID) uint32 { return namedByConstant[constant] }

// Needs returns the object that cannot be dropped while a body has the binding. ok is false where there is none.
func (b Binding) Needs() (object Named, ok bool) {
	object = Named{b.Class, b.OID}
	if class := ClassNamedBy(types.OID(b.Class)); class != 0 {
		object.Class = class
	} else if b.Class == PgCastOID {
		object.Class = PgProcOID
	}
	return object, b.OID >= FirstUserOID && b.Class != PgExtensionOID
}

const castBinding = "%d %d %c %c"

// CastBinding returns the binding of a cast. It has the whole definition, because the body goes on calling the function after DROP CAST.
func CastBinding(k *Cast) Binding {
	return Binding{PgCastOID, fmt.Sprintf(castBinding, k.Source, k.Target, k.Context, k.Method), k.Function}
}

// Cast is the inverse of CastBinding. It returns nil for other bindings.
func (b Binding) Cast() *Cast {
	if b.Class != PgCastOID {
		return nil
	}
	k := &Cast{Function: b.OID}
	if _, err := fmt.Sscanf(b.Name, castBinding, &k.Source, &k.Target, &k.Context, &k.Method); err != nil {
		return nil
	}
	return k
}

const (
	bindingsMark = "/*bound"
	returnPrefix = "SELECT " // begins the body of RETURN
)

// storedBody returns the text of prosqlbody.
func (f *Function) storedBody() string {
	if !f.Bound || f.Body == "" {
		return f.Body
	}
	rest := strings.TrimPrefix(f.Body, returnPrefix)
	var b strings.Builder
	b.WriteString(f.Body[:len(f.Body)-len(rest)] + bindingsMark)
	for _, binding := range f.Bindings {
		fmt.Fprintf(&b, " %d:%s:%d", binding.Class, url.QueryEscape(binding.Name), binding.OID)
	}
	return b.String() + "*/" + rest
}

// readStoredBody is the inverse of storedBody.
func (f *Function) readStoredBody(stored string) error {
	f.Atomic, f.Body = true, stored
	unprefixed := strings.TrimPrefix(stored, returnPrefix)
	marked, bound := strings.CutPrefix(unprefixed, bindingsMark)
	if f.Bound = bound || stored == ""; !bound {
		return nil
	}
	list, rest, _ := strings.Cut(marked, "*/")
	f.Body = stored[:len(stored)-len(unprefixed)] + rest
	for item := range strings.FieldsSeq(list) {
		binding, ok := parseBinding(item)
		if !ok {
			return fmt.Errorf("function %d: binding %q is malformed", f.OID, item)
		}
		f.Bindings = append(f.Bindings, binding)
	}
	return nil
}

func parseBinding(item string) (_ Binding, ok bool) {
	parts := strings.Split(item, ":")
	if len(parts) != 3 {
		return Binding{}, false
	}
	class, classErr := strconv.ParseUint(parts[0], 10, 32)
	name, nameErr := url.QueryUnescape(parts[1])
	oid, oidErr := strconv.ParseUint(parts[2], 10, 32)
	return Binding{uint32(class), name, uint32(oid)}, classErr == nil && nameErr == nil && oidErr == nil
}
