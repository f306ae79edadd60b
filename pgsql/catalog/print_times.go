package catalog

import (
	"regexp"
	"strings"

	"polyreme/pgsql/types"
)

// timeCast is what follows the text of a constant that a session shows in its own style and time zone.
var timeCast = regexp.MustCompile(`^::(date|interval|timestamp(?:\(\d\))? with(out)? time zone)(?:$|[^\w\[.])`)

// showTimes writes the dates, timestamps and intervals in a text as the session shows them.
func (p *Printer) showTimes(text string) string {
	if p.Values == nil {
		return text
	}
	var b strings.Builder
	for at := strings.IndexAny(text, `'"`); at >= 0; at = strings.IndexAny(text, `'"`) {
		end := QuotedEnd(text, at)
		if cast := timeCast.FindStringSubmatch(text[end:]); cast != nil && text[at] == '\'' {
			b.WriteString(text[:at] + "'" + p.showTime(cast, text[at+1:end-1]) + "'")
		} else {
			b.WriteString(text[:end])
		}
		text = text[end:]
	}
	return b.String() + text
}

// showTime converts one constant. cast is the match of timeCast.
func (p *Printer) showTime(cast []string, constant string) string {
	oid := types.TimestamptzOID
	switch {
	case cast[1] == "date":
		oid = types.DateOID
	case cast[1] == "interval":
		oid = types.IntervalOID
	case cast[2] != "":
		oid = types.TimestampOID
	}
	v, err := types.ParseText(oid, -1, []byte(constant), nil)
	if err != nil || string(types.AppendText(nil, oid, -1, v, nil)) != constant { // the text may mean something else to the session
		return constant
	}
	return string(types.AppendText(nil, oid, -1, v, p.Values()))
}
