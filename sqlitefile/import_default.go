package sqlitefile

import (
	"fmt"
	"strings"

	"polyreme/pgsql/types"
)

const (
	utcNow     = "timezone('UTC', now())"
	unixNow    = "floor(extract(epoch FROM now()))"
	secondsNow = "to_char(" + utcNow + ", 'YYYY-MM-DD HH24:MI:SS')"
)

// clocks are the ways in which defaults ask for the time, without blanks and in small letters, and what gives the same
// text or number here.
var clocks = map[string]string{
	"current_timestamp": secondsNow, "datetime()": secondsNow, "datetime('now')": secondsNow,
	"current_date": "to_char(" + utcNow + ", 'YYYY-MM-DD')", "date('now')": "to_char(" + utcNow + ", 'YYYY-MM-DD')",
	"current_time": "to_char(" + utcNow + ", 'HH24:MI:SS')", "time('now')": "to_char(" + utcNow + ", 'HH24:MI:SS')",
	"unixepoch()": unixNow, "unixepoch('now')": unixNow, "strftime('%s','now')": unixNow, "cast(strftime('%s','now')asinteger)": unixNow,
	"strftime('%y-%m-%d%h:%m:%f','now')":   "to_char(" + utcNow + ", 'YYYY-MM-DD HH24:MI:SS.MS')",
	"strftime('%y-%m-%dt%h:%m:%fz','now')": "to_char(" + utcNow + `, 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`,
	"julianday('now')":                     "extract(julian FROM " + utcNow + ") - 0.5",
}

// nowAs is the time for a column whose type is one of time.
var nowAs = map[string]string{"timestamptz": "now()", "timestamp": utcNow, "date": utcNow + "::date", "time": utcNow + "::time"}

// translateDefault returns the default of a column, or "" for NULL.
func translateDefault(c *column) (string, error) {
	if v, ok := constant(c.byDefault); ok {
		return constantDefault(c, v)
	}
	if clock := clocks[fold(strings.ReplaceAll(c.byDefault.String(), " ", ""))]; clock != "" {
		if now := nowAs[c.reading.typ]; now != "" {
			return now, nil
		}
		return clock, nil
	}
	o, err := new(table).translate(c.byDefault)
	return c.assigned(o), err
}

// constantDefault reads a value as those of the rows are read.
func constantDefault(c *column, v types.Value) (string, error) {
	if v.IsNull() {
		return "", nil
	}
	text, fits := c.reading.appendText(nil, v)
	if n, ok := parseNumber(string(v.Bytes)); !fits && ok { // SQLite would make a number of it
		text, fits = c.reading.appendText(nil, n)
	}
	if !fits {
		return "", fmt.Errorf("it does not fit %s", c.reading.typ)
	}
	return literal(string(text)), nil
}

// assigned is the text of an expression whose value the column gets.
func (c *column) assigned(o operand) string {
	if c.reading == asBoolean {
		return o.truth()
	}
	return o.value()
}
