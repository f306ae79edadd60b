package builtin

import (
	"bytes"
	"cmp"
	"slices"
	"sync"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Dates and times in a path
//
// JSON has none. Between .datetime() and the end of the path such an item is the byte momentKind, a place in momentTypes, and the JSON
// string that the client will get.

const momentKind = 'D'

var momentTypes = []types.OID{types.DateOID, types.TimestampOID, types.TimestamptzOID, types.TimeOID, types.TimetzOID}

// pathKind is types.JSONKind of an item.
func pathKind(item []byte) byte {
	if len(item) > 0 && item[0] == momentKind {
		return momentKind
	}
	return types.JSONKind(item)
}

// pathKindName is what .type() says.
func pathKindName(item []byte) string {
	if pathKind(item) == momentKind {
		return types.FormatType(momentTypes[item[1]], -1)
	}
	return jsonKindName(types.JSONKind(item))
}

// asJSON makes a value of an item.
func asJSON(item []byte) []byte {
	if pathKind(item) == momentKind {
		return item[2:]
	}
	return item
}

// isoFormats are those that .datetime() tries without a template.
var isoFormats = sync.OnceValue(func() []*types.StandardFormat {
	return isoFormatsWith(".USTZH:TZM", ".USTZH", "TZH:TZM", "TZH", ".US", "")
})

// namedZoneFormats are the further ones of PostgreSQL 17, with Z or another abbreviation.
var namedZoneFormats = sync.OnceValue(func() []*types.StandardFormat { return slices.Concat(isoFormats(), isoFormatsWith(".USTZ", "TZ")) })

func isoFormatsWith(endings ...string) (all []*types.StandardFormat) {
	patterns := []string{"yyyy-mm-dd"}
	for _, date := range []string{"", "yyyy-mm-dd ", `yyyy-mm-dd"T"`} {
		for _, rest := range endings {
			patterns = append(patterns, date+"HH24:MI:SS"+rest)
		}
	}
	for _, pattern := range patterns {
		f, _ := types.ParseStandardFormat(pattern)
		all = append(all, f)
	}
	return all
}

const invalidDatetimeArgument = "22031"

// datetime is .datetime(), or one of the methods that give a date or a time of one type.
func (r *pathRun) datetime(x *types.PathItem, v []byte, kind byte, to *found) (bool, error) {
	if !r.env.Format.Has(raftlog.JSONPathDatetime) {
		return false, pgerr.Unsupported("jsonpath item method .datetime() is not supported")
	}
	if kind != 's' {
		return false, pathFails(invalidDatetimeArgument, "jsonpath item method .%s() can only be applied to a string", x.Op)
	}
	text, formats := string(types.JSONUnquote(nil, v)), isoFormats()
	if named := text != "" && text[len(text)-1] >= 'A'; named && (x.Op != types.PathDatetime || r.env.edges18()) {
		formats = namedZoneFormats()
	}
	if x.Text != nil {
		f, err := types.ParseStandardFormat(string(x.Text))
		if err != nil {
			return false, err
		}
		formats = []*types.StandardFormat{f}
	}
	for _, f := range formats {
		if err := r.env.meter.Charge(pathWork * (len(text) + len(x.Text))); err != nil {
			return false, err
		}
		if m, err := f.Read(text, &r.env.Types); err == nil {
			if m, err = r.convertMoment(x, m, text); err != nil {
				return false, err
			}
			return r.next(x, momentItem(m), to)
		} else if x.Text != nil {
			return false, softened(err)
		}
	}
	return false, unrecognizedMoment(x.Op, text)
}

func unrecognizedMoment(method types.PathOp, text string) error {
	err := pgerr.New(invalidDatetimeArgument, "%s format is not recognized: \"%s\"", method, text)
	if method == types.PathDatetime {
		err.Hint = "Use a datetime template argument to specify the input data format."
	}
	return pathFault{err}
}

// methodTypes are the types that the methods give.
var methodTypes = map[types.PathOp]types.OID{
	types.PathDate: types.DateOID, types.PathTime: types.TimeOID, types.PathTimeTZ: types.TimetzOID,
	types.PathTimestamp: types.TimestampOID, types.PathTimestampTZ: types.TimestamptzOID,
}

func hasZone(oid types.OID) bool { return oid == types.TimestamptzOID || oid == types.TimetzOID }

// convertMoment gives what has been read from a text the type and the precision of a method.
func (r *pathRun) convertMoment(x *types.PathItem, m types.Moment, text string) (_ types.Moment, err error) {
	to := cmp.Or(methodTypes[x.Op], m.Type)
	switch {
	case to == m.Type:
	case types.CastLookup(m.Type, to) == nil:
		return m, unrecognizedMoment(x.Op, text)
	case hasZone(m.Type) != hasZone(to) && !r.zoned:
		return m, errWithoutZone(m.Type, to)
	default:
		if m.Value, err = types.Cast(m.Type, to, -1, m.Value, true, &r.env.Types); err != nil {
			return m, err
		}
		if m.Type = to; to == types.TimestamptzOID {
			m.Offset = r.env.zoneOffset(m.Value.Int64())
		}
	}
	if x.Digits == nil {
		return m, nil
	}
	precision, ok := int32Of(x.Digits[0])
	if !ok {
		return m, pathFails(invalidDatetimeArgument, "time precision of jsonpath item method .%s() is out of range for type integer", x.Op)
	}
	if precision > TimePrecisionMax {
		r.env.notice("WARNING", PrecisionReduced(to, int(precision)))
	}
	m.Value, err = types.ApplyTypmod(to, int32(min(precision, TimePrecisionMax)), m.Value, true)
	return m, err
}

func errWithoutZone(from, to types.OID) error {
	return pgerr.New(pgerr.FeatureNotSupported, "cannot convert value from %s to %s without time zone usage", types.ByOID(from).Name, types.ByOID(to).Name).
		WithHint("Use *_tz() function for time zone support.")
}

// momentOf is the inverse of momentItem.
func momentOf(item []byte) (types.Value, error) {
	return types.ParseText(momentTypes[item[1]], -1, types.JSONUnquote(nil, asJSON(item)), nil)
}

func momentItem(m types.Moment) []byte {
	iso := types.DefaultEnv()
	iso.TimeZone = types.FixedZone(m.Offset)
	text := types.AppendText(nil, m.Type, -1, m.Value, iso)
	text, early := bytes.CutSuffix(text, []byte(" BC"))
	text = bytes.Replace(text, []byte(" "), []byte("T"), 1)
	if hasZone(m.Type) {
		text = withZoneMinutes(text)
	}
	if early {
		text = append(text, " BC"...)
	}
	return types.AppendJSONString([]byte{momentKind, byte(slices.Index(momentTypes, m.Type))}, text)
}

// compareMoments orders two such items. A date and a time of day have no order.
func (r *pathRun) compareMoments(a, b []byte) (order int, ok bool, err error) {
	if a[1] > b[1] {
		order, ok, err = r.compareMoments(b, a)
		return -order, ok, err
	}
	from, to := momentTypes[a[1]], momentTypes[b[1]]
	if from != types.TimeOID && from != to && (to == types.TimeOID || to == types.TimetzOID) {
		return 0, false, nil
	}
	if from != to && to != types.TimestampOID && !r.zoned {
		return 0, false, errWithoutZone(from, to)
	}
	x, err := momentOf(a)
	if err != nil {
		return 0, false, err
	}
	y, err := momentOf(b)
	if err != nil {
		return 0, false, err
	}
	converted, err := types.Cast(from, to, -1, x, false, &r.env.Types)
	switch {
	case err != nil: // it is beyond all of the other type
		return cmp.Compare(x.Int64(), 0), true, nil
	case to == types.TimetzOID:
		return bytes.Compare(converted.Bytes, y.Bytes), true, nil
	}
	return cmp.Compare(converted.Int64(), y.Int64()), true, nil
}
