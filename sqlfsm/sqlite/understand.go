package sqlite

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// NotUnderstoodError says that a text has syntax that SQLite does not know, or names a function,
// a table-valued function or a collation that the connection lacks.
type NotUnderstoodError struct{ Reason *Error }

func (e *NotUnderstoodError) Error() string { return e.Reason.Message }

// Unwrap leads to what a client is told.
func (e *NotUnderstoodError) Unwrap() error { return e.Reason }

// Understands returns a *NotUnderstoodError for a statement that could not run on this connection whatever
// tables it had. It runs nothing. On a connection to an empty database the answer depends only on the text
// and on what was registered. Any other error is a local fault.
func (c *Conn) Understands(sql string) error {
	if err := c.refuses(sql, "near \"", "unrecognized token", "incomplete input"); err != nil {
		return err
	}
	// SQLite gives up at the first table that is missing, so it is asked for each name by itself.
	calls, collations := c.namesIn(sql)
	for _, name := range calls {
		err := c.refuses("SELECT "+name+"()", "no such function")
		if _, lacks := err.(*NotUnderstoodError); lacks && c.refuses("SELECT * FROM "+name, "no such table") == nil {
			continue
		}
		if err != nil {
			return err
		}
	}
	for _, name := range collations {
		if err := c.refuses("SELECT ?1 < ?2 COLLATE "+name, "no such collation"); err != nil {
			return err
		}
	}
	return nil
}

// refuses compiles a text, and returns a *NotUnderstoodError if SQLite's message begins in one of some ways.
func (c *Conn) refuses(sql string, messages ...string) error {
	s, _, err := c.compile(sql, 0)
	if s != nil {
		s.finalize()
	}
	if e, ok := errors.AsType[*Error](err); ok && e.begins(messages...) {
		return &NotUnderstoodError{e}
	}
	if Classify(err) == LocalFault {
		return err
	}
	return nil
}

func (e *Error) begins(messages ...string) bool {
	return e.Code == lib.SQLITE_ERROR && slices.ContainsFunc(messages, func(m string) bool { return strings.HasPrefix(e.Message, m) })
}

// LacksName tells whether a statement may have failed for a function or a collation that the connection lacks.
func LacksName(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.begins("no such function", "unknown function", "no such collation")
}

// columnsOfCTE matches what follows the name of a common table expression that names its columns.
var columnsOfCTE = regexp.MustCompile(`(?i)^\s*\([\w\s,"]*\)\s*AS\s*(\(|NOT\b|MATERIALIZED\b)`)

// beforeTables are the tokens after which a name with parentheses is a table and its columns.
var beforeTables = []string{".", "AS", "EXISTS", "INTO", "REFERENCES", "TABLE", "VIEW"}

// namesIn returns the names that a statement calls, and those of its collations.
func (c *Conn) namesIn(sql string) (calls, collations []string) {
	var before string
	indexes := false // the next ON is that of CREATE INDEX
	for word, rest := nextToken(sql); word != ""; word, rest = nextToken(rest) {
		follows := func(token string) bool { return strings.EqualFold(before, token) }
		switch next, _ := nextToken(rest); {
		case !isWordByte(word[0]):
		case follows("COLLATE"):
			collations = append(collations, word)
		case follows("ON") && indexes:
			indexes = false
		case strings.EqualFold(word, "INDEX"):
			indexes = true
		case next == "(" && !slices.Contains(calls, word) && !slices.ContainsFunc(beforeTables, follows) && !c.isKeyword(word) && !columnsOfCTE.MatchString(rest):
			calls = append(calls, word)
		}
		before = word
	}
	return calls, collations
}

// nextToken returns the first word, quoted text or other character of a text, and what follows. It passes comments.
func nextToken(sql string) (token, rest string) {
	sql = strings.TrimLeft(sql, " \t\r\n")
	n := 1
	switch {
	case sql == "":
		return "", ""
	case strings.HasPrefix(sql, "--"):
		_, rest, _ = strings.Cut(sql, "\n")
		return nextToken(rest)
	case strings.HasPrefix(sql, "/*"):
		_, rest, _ = strings.Cut(sql[2:], "*/")
		return nextToken(rest)
	case sql[0] == '\'' || sql[0] == '"' || sql[0] == '`':
		n = strings.IndexByte(sql[1:], sql[0]) + 2 // a doubled quote makes two tokens
	case isWordByte(sql[0]):
		for n < len(sql) && isWordByte(sql[n]) {
			n++
		}
	}
	return sql[:n], sql[n:]
}

func isWordByte(b byte) bool {
	return b == '_' || b >= 0x80 || b >= '0' && b <= '9' || b|0x20 >= 'a' && b|0x20 <= 'z'
}

func (c *Conn) isKeyword(word string) bool {
	text, err := cString(word)
	if err != nil {
		return false
	}
	defer libc.Xfree(c.tls, text)
	return lib.Xsqlite3_keyword_check(c.tls, text, int32(len(word))) != 0
}
