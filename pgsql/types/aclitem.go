package types

import (
	"cmp"
	"regexp"
	"strconv"

	"polyreme/pgsql/auth/acl"
)

// An aclitem has OIDs where clients have names, so that roles can be renamed.
func init() {
	implement(AclitemOID, behaviour{receive: refuseBinary(AclitemOID), input: withEnv(aclitemIn), output: aclitemOut})
}

func aclitemIn(text []byte, env *Env) (Value, error) {
	item, err := acl.Parse(string(text), func(name string) (uint32, error) {
		if env == nil || env.RegIn == nil {
			return 0, UndefinedName(RegroleOID, name)
		}
		if name[0] != '"' {
			name = `"` + name + `"`
		}
		oid, err := env.RegIn(RegroleOID, name)
		return uint32(oid), err
	})
	return TextValue(item.Stored()), err
}

var quotedInVain = regexp.MustCompile(`^"(\w*[A-Za-z_]\w*)"$`)

func aclitemOut(dst []byte, v Value, env *Env) []byte {
	item, err := acl.Parse(string(v.Bytes), nil)
	if err != nil || env == nil || env.RegOut == nil {
		return append(dst, v.Bytes...)
	}
	return append(dst, item.Text(func(role uint32) string {
		return quotedInVain.ReplaceAllString(cmp.Or(env.RegOut(RegroleOID, int64(role)), strconv.Itoa(int(role))), "$1")
	})...)
}

// ACLValue is a list as an aclitem[]; nil is NULL.
func ACLValue(l acl.List) Value {
	if l == nil {
		return Value{}
	}
	items := make([]Value, len(l))
	for i := range l {
		items[i] = TextValue(l[i].Stored())
	}
	a := NewArray(items)
	return a.Value()
}

// ACLOf is the inverse of ACLValue.
func ACLOf(v Value) acl.List {
	if v.IsNull() {
		return nil
	}
	l := acl.List{}
	for r := ReadArray(v.Bytes); r.Next(); {
		if item, err := acl.Parse(string(r.Elem.Bytes), nil); err == nil {
			l = append(l, item)
		}
	}
	return l
}
