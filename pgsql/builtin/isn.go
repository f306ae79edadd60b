package builtin

import (
	"strconv"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
)

// registerISN implements the extension isn. Its comparisons are those of bigint.
func registerISN(r *registry) {
	for _, oid := range types.ISNTypes() {
		name := typeName(oid)
		r.native("($1 & 1 = 0)", "is_valid("+name+")")
		r.native("($1 & -2)", "make_valid("+name+")")
		if oid != types.EAN13OID {
			r.scalar(name+"(ean13)", castScalar(types.EAN13OID, oid))
		}
	}
	r.scalar("isn_weak()", needSession("isn_weak", func(e *Env, _ Session, _ []types.Value) (types.Value, error) {
		return types.BoolValue(e.Types.WeakISN), nil
	}))
	r.scalar("isn_weak(bool)", needSession("isn_weak", func(_ *Env, s Session, a []types.Value) (types.Value, error) {
		_, err := s.SetSetting("isn.weak", strconv.FormatBool(a[0].Bool()), false)
		return a[0], err
	}))
	r.does(effect.AsksSession, "isn_weak(bool)")
}
