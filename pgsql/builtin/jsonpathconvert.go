package builtin

import (
	"math"
	"strconv"

	"polyreme/pgsql/types"
)

const nonNumericItem = "22036"

// convertItem is .bigint(), .boolean(), .decimal(), .integer(), .number() and .string().
func convertItem(x *types.PathItem, v []byte, kind byte) ([]byte, error) {
	text := asJSON(v)
	if kind == 's' || kind == momentKind {
		text = types.JSONUnquote(nil, text)
	}
	takes := func(kinds string) error {
		return pathFails(nonNumericItem, "jsonpath item method .%s() can only be applied to a %s value", x.Op, kinds)
	}
	switch {
	case x.Op == types.PathToString && (kind == 'z' || kind == '[' || kind == '{'):
		return nil, takes("boolean, string, numeric, or datetime")
	case x.Op == types.PathToString:
		return types.AppendJSONString(nil, text), nil
	case x.Op == types.PathBoolean && (kind == 't' || kind == 'f'):
		return v, nil
	case x.Op == types.PathBoolean && kind != 's' && kind != 'n':
		return nil, takes("boolean, string, or numeric")
	case kind != 's' && kind != 'n':
		return nil, takes("string or numeric")
	case x.Op == types.PathDecimal || x.Op == types.PathToNumber:
		return decimalItem(x, text)
	}
	to := map[types.PathOp]types.OID{types.PathBigint: types.Int8OID, types.PathInteger: types.Int4OID, types.PathBoolean: types.BoolOID}[x.Op]
	n, err := types.ParseText(to, -1, text, nil)
	if kind == 'n' && to == types.BoolOID {
		n, err = types.ParseText(types.Int4OID, -1, text, nil)
	} else if kind == 'n' {
		n, err = types.Cast(types.NumericOID, to, -1, types.TextBytes(text), true, nil)
	}
	switch {
	case err != nil:
		return nil, invalidItem(x, text, to)
	case to == types.BoolOID:
		return strconv.AppendBool(nil, n.Bool()), nil
	}
	return strconv.AppendInt(nil, n.Int64(), 10), nil
}

func invalidItem(x *types.PathItem, text []byte, oid types.OID) error {
	return pathFails(nonNumericItem, "argument \"%s\" of jsonpath item method .%s() is invalid for type %s", text, x.Op, types.FormatType(oid, -1))
}

func decimalItem(x *types.PathItem, text []byte) ([]byte, error) {
	v, err := types.ParseText(types.NumericOID, -1, text, nil)
	if err != nil {
		return nil, invalidItem(x, text, types.NumericOID)
	} else if !types.NumericOf(v).IsFinite() {
		return nil, pathFails(nonNumericItem, "NaN or Infinity is not allowed for jsonpath item method .%s()", x.Op)
	} else if x.Digits == nil {
		return v.Bytes, nil
	}
	var mods []int64
	for i, digits := range x.Digits {
		n, ok := int32Of(digits)
		if !ok {
			return nil, pathFails(nonNumericItem, "%s of jsonpath item method .%s() is out of range for type integer", [...]string{"precision", "scale"}[i], x.Op)
		}
		mods = append(mods, n)
	}
	typmod, err := types.MakeTypmod(types.NumericOID, mods)
	if err != nil {
		return nil, softened(err)
	}
	if v, err = types.ApplyTypmod(types.NumericOID, typmod, v, true); err != nil {
		return nil, invalidItem(x, text, types.NumericOID)
	}
	return v.Bytes, nil
}

// int32Of returns a whole number if it fits the type integer.
func int32Of(n types.Numeric) (int64, bool) {
	i, ok := n.Int64()
	return i, ok && i >= math.MinInt32 && i <= math.MaxInt32
}
