package builtin

import (
	"regexp"
	"strings"

	"polyreme/pgsql/types"
)

// definitionParts finds in a definition quoted names, the quoted body of a function, and constants with their types if these are of
// dates and times.
var definitionParts = regexp.MustCompile(`"[^"]*"|\nAS \$(?s:.*)|'((?:[^']|'')*)'(?:::(date|interval|timestamp(?:\(\d\))? with(?:out)? time zone)\b([.[]?))?`)

// inSessionStyle writes the dates and times in a definition by DateStyle, IntervalStyle and TimeZone. The catalog has them in one form
// for all sessions.
func (e *Env) inSessionStyle(definition string) string {
	if !strings.Contains(definition, "'::") {
		return definition
	}
	var out []byte
	done := 0
	for _, m := range definitionParts.FindAllStringSubmatchIndex(definition, -1) {
		if m[4] < 0 || m[6] < m[7] {
			continue
		}
		oid := types.TimestamptzOID
		switch name := definition[m[4]:m[5]]; {
		case name == "date":
			oid = types.DateOID
		case name == "interval":
			oid = types.IntervalOID
		case strings.Contains(name, "without"):
			oid = types.TimestampOID
		}
		text := definition[m[2]:m[3]]
		v, err := types.ParseText(oid, -1, []byte(text), types.DefaultEnv())
		if err == nil && string(types.AppendText(nil, oid, -1, v, types.DefaultEnv())) == text { // else it is as it was written
			out, done = types.AppendText(append(out, definition[done:m[2]]...), oid, -1, v, &e.Types), m[3]
		}
	}
	return string(out) + definition[done:]
}
