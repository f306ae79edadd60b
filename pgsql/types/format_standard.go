package types

import (
	"slices"
	"strings"
)

// Moment is a date, a time or both, as a text has given it.
type Moment struct {
	Type   OID
	Value  Value
	Offset int // of a timestamptz: seconds east of Greenwich, as written
}

// StandardFormat is a pattern of to_timestamp by the rules of the SQL standard: all of a text has to match all of it, and its fields
// say which type is read. (parse_datetime)
type StandardFormat struct{ nodes []dateNode }

// ParseStandardFormat reads such a pattern.
func ParseStandardFormat(pattern string) (*StandardFormat, error) {
	nodes := parseDateFormat(pattern)
	for _, n := range nodes {
		if n.key <= dateSpace && !n.quoted && !strings.Contains("-./,':; ", n.literal) {
			return nil, readError("invalid datetime format separator: \"%s\"", n.literal)
		}
	}
	return &StandardFormat{nodes}, nil
}

// readExactly is read for a StandardFormat.
func (r *dateReader) readExactly(nodes []dateNode) error {
	r.fixed = true
	for i, n := range nodes {
		rest, matches := strings.CutPrefix(r.text, n.literal)
		switch {
		case r.text == "":
			return readError("input string is too short for datetime format")
		case n.key > dateSpace:
			if err := r.field(nodes, i); err != nil {
				return err
			}
		case matches:
			r.text = rest
		case n.quoted:
			return readError("unmatched format character \"%s\"", n.literal)
		default:
			return readError("unmatched format separator \"%s\"", n.literal)
		}
	}
	if r.skipBlanks(); r.text != "" {
		return readError("trailing characters remain in input string after datetime format")
	}
	return nil
}

// parts tells which the pattern has fields of.
func (f *StandardFormat) parts() (dated, timed, zoned bool) {
	for _, n := range f.nodes {
		switch {
		case n.key <= dateSpace || n.key == dateFX:
		case slices.Contains([]dateKey{dateAM, dateAMDots, dateHH12, dateHH24, dateMI, dateSS, dateSSSS, dateMS, dateUS, dateFraction}, n.key):
			timed = true
		case slices.Contains([]dateKey{dateTZ, dateOF, dateTZH, dateTZM}, n.key):
			zoned = true
		default:
			dated = true
		}
	}
	return dated, timed, zoned
}

// Read reads a text.
func (f *StandardFormat) Read(text string, env *Env) (Moment, error) {
	r := &dateReader{env: env, all: text, text: text}
	if err := r.readExactly(f.nodes); err != nil {
		return Moment{}, err
	}
	c, err := r.civil()
	if err != nil {
		return Moment{}, err
	}
	offset, err := r.offset(c)
	if err != nil {
		return Moment{}, err
	}
	digits := int32(-1)
	if r.fraction > 0 {
		digits = int32(r.fraction)
	}
	switch dated, timed, zoned := f.parts(); {
	case dated && timed:
		m := Moment{Type: TimestampOID, Offset: offset}
		if zoned {
			m.Type = TimestamptzOID
		}
		at, ok := c.timestamp()
		if at -= int64(offset) * usPerSecond; !ok || !validTimestamp(at) {
			return m, outOfRangeDatetime(ByOID(m.Type).Name)
		}
		m.Value = IntValue(roundTimestamp(at, digits))
		return m, nil
	case dated && zoned:
		return Moment{}, readError("datetime format is zoned but not timed")
	case dated:
		days, err := c.days(text)
		return Moment{Type: DateOID, Value: IntValue(days)}, err
	case timed:
		at := roundTime(int64((c.hour*60+c.minute)*60+c.second)*usPerSecond+int64(c.micros), digits)
		if zoned {
			return Moment{Type: TimetzOID, Value: Timetz{at, int32(offset)}.Value()}, nil
		}
		return Moment{Type: TimeOID, Value: IntValue(at)}, nil
	}
	return Moment{}, readError("datetime format is not dated and not timed")
}
