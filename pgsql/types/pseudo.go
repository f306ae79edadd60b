package types

import "polyreme/pgwire/pgerr"

// Pseudo-types stand in the signatures of functions; only void has values.
func init() {
	for _, oid := range []OID{
		AnyOID, AnyarrayOID, AnyelementOID, AnynonarrayOID, AnyenumOID, AnycompatibleOID, AnycompatiblearrayOID,
		AnycompatiblenonarrayOID, TriggerOID, EventTriggerOID, DDLCommandOID, InternalOID,
	} {
		implement(oid, behaviour{input: refuseInput(oid), receive: refuseBinary(oid)})
	}
	nothing := withoutMods(func([]byte) (Value, error) { return TextBytes(nil), nil })
	implement(VoidOID, behaviour{input: nothing, receive: nothing})
	// The only values of anyarray are those of pg_statistic and attmissingval, which are arrays of text.
	ByOID(AnyarrayOID).outputFor = func(int32) Encoder { return TextEncoder(TextArrayOID, -1) }
	ByOID(AnyarrayOID).sendFor = func(int32) Encoder { return BinaryEncoder(TextArrayOID, -1) }
	ByOID(AnyOID).spelling = `"any"`
}

// refuseInput is the input function of a type that has none.
func refuseInput(oid OID) func(int32, []byte, *Env) (Value, error) {
	return func(int32, []byte, *Env) (Value, error) {
		return Value{}, pgerr.New(pgerr.FeatureNotSupported, "cannot accept a value of type %s", ByOID(oid).Name)
	}
}

// refuseBinary is the receive function of a type that has none.
func refuseBinary(oid OID) func(int32, []byte, *Env) (Value, error) {
	return func(int32, []byte, *Env) (Value, error) { return Value{}, unsupportedType(oid) }
}
