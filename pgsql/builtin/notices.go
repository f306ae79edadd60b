package builtin

import (
	"fmt"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Noticer is a Session whose client can be told something. Apply has none, and neither has a parallel worker.
type Noticer interface{ Notice(*pgerr.Error) }

// notice tells the client, if there is one.
func (e *Env) notice(severity string, what *pgerr.Error) {
	if client, ok := e.Session.(Noticer); ok {
		what.Severity = severity
		client.Notice(what)
	}
}

// noticeEmptyQuery tells why a text has given a query without words.
func (e *Env) noticeEmptyQuery(text []byte, syntax types.TSSyntax) {
	message := "text-search query contains only stop words or doesn't contain lexemes, ignored"
	if len(text) == 0 || syntax != types.TSPlain && len(types.TrimSpace(text)) == 0 {
		message = fmt.Sprintf("text-search query doesn't contain lexemes: \"%s\"", text)
	}
	e.notice("NOTICE", pgerr.New(pgerr.SuccessfulCompletion, "%s", message))
}

// TimePrecisionMax is how many digits the fraction of a second can have.
const TimePrecisionMax = 6

// PrecisionReduced is the warning for a type of times that was given more.
func PrecisionReduced(oid types.OID, precision int) *pgerr.Error {
	word, zone := strings.ToUpper(types.ByOID(oid).Name), ""
	if hasZone(oid) {
		word, zone = strings.TrimSuffix(word, "TZ"), " WITH TIME ZONE"
	}
	return pgerr.New(pgerr.InvalidParameterValue, "%s(%d)%s precision reduced to maximum allowed, %d", word, precision, zone, TimePrecisionMax)
}
