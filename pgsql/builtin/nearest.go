package builtin

import (
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The work of making a code, for each byte of the value and of the code, in about nanoseconds.
const (
	codedByteWork = 4
	codeByteWork  = 100
)

// registerNearest registers what writes the indexes that order rows by distance (pgsql/ddl).
func registerNearest(r *registry) {
	// It takes the names of an access method and of a class, the offset of a row in its block, and the row's value.
	r.support("nearest_entry", false, func(e *Env, a []types.Value) (types.Value, error) {
		class := accessMethods[string(a[0].Bytes)].Classes[string(a[1].Bytes)]
		if class == nil {
			return types.Value{}, pgerr.New(pgerr.InternalError, "unknown operator class %q", a[1].Bytes)
		}
		var code []byte
		if !a[3].IsNull() {
			code = class.Code(nil, a[3])
		}
		entry := nearest.AppendEntry(e.buffer(), byte(a[2].Int64()), code)
		return e.blob(entry), e.meter.Charge(codedByteWork*len(a[3].Bytes) + codeByteWork*len(code))
	})
	r.support("nearest_with", true, func(_ *Env, a []types.Value) (types.Value, error) {
		block, err := nearest.AppendReplaced(nil, a[0].Bytes, a[1].Bytes[0], a[1].Bytes)
		return types.BlobValue(block), err
	})
	r.support("nearest_without", true, func(_ *Env, a []types.Value) (types.Value, error) {
		block, err := nearest.AppendReplaced([]byte{}, a[0].Bytes, byte(a[1].Int64()), nil)
		return types.BlobValue(block), err
	})
}
