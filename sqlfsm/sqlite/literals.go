package sqlite

import (
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// Long literals
//
// SQLite copies a literal six or seven times: with the statement's text, into the syntax tree, into the program
// and into the names of columns. It reads a parameter in place. So in a very long statement the long literals are
// replaced by parameters, which come after the statement's own and are bound whenever it starts.
//
// Only readers and workspaces do that. The steps that a statement takes in the writer are part of what the log means.

const (
	longStatementBytes = cachedBytesMax // so that no statement in the cache holds literals
	longLiteralBytes   = 4 << 10
)

// literal is the value of a string or blob that was taken out of a statement's text, in C memory.
type literal struct {
	p    uintptr
	size int
	blob bool
}

// compileLong is compile for a statement whose long literals become parameters. It returns nil where that is not
// wanted or does not work: the text is to be compiled as it is then, which also finds its errors.
func (c *Conn) compileLong(sql string, flags uint32) *Stmt {
	if len(sql) <= longStatementBytes || !c.config.ReadOnly && !c.config.workspace {
		return nil
	}
	text, tokens := withoutLongLiterals(sql)
	if len(tokens) == 0 {
		return nil
	}
	s, rest, _ := c.compile(text, flags)
	if s == nil {
		return nil
	}
	for _, token := range tokens {
		s.literals = append(s.literals, newLiteral(c.tls, token))
	}
	if rest != "" || slices.ContainsFunc(s.literals, func(l literal) bool { return l.p == 0 }) {
		s.finalize()
		return nil
	}
	return s
}

// withoutLongLiterals returns a query or a write with parameters in the places of its long literals, and those.
func withoutLongLiterals(sql string) (text string, tokens []string) {
	if first, _ := nextToken(sql); !slices.Contains([]string{"SELECT", "WITH", "VALUES", "INSERT", "UPDATE", "DELETE"}, first) {
		return "", nil
	}
	var between []string
	parameters, copied := 0, 0
	for token, rest := nextToken(sql); token != ""; token, rest = nextToken(rest) {
		start := len(sql) - len(rest) - len(token)
		switch {
		case token == "?":
			digits, _ := nextToken(rest)
			n, err := strconv.Atoi(digits)
			if err != nil { // its number depends on the parameters before it
				return "", nil
			}
			parameters = max(parameters, n)
		case token[0] == '\'' || token == "x" && strings.HasPrefix(rest, "'"):
			for strings.HasPrefix(rest, "'") {
				_, rest = nextToken(rest)
			}
			if end := len(sql) - len(rest); end-start >= longLiteralBytes {
				between, tokens, copied = append(between, sql[copied:start]), append(tokens, sql[start:end]), end
			}
		}
	}
	if len(tokens) == 0 || parameters+len(tokens) > ParametersMax {
		return "", nil
	}
	parts := make([]string, 0, 2*len(between)+1)
	for i, part := range between {
		parts = append(parts, part, "?"+strconv.Itoa(parameters+i+1))
	}
	return strings.Join(append(parts, sql[copied:]), ""), tokens
}

// newLiteral reads a token. The literal has no address if the token is malformed, or there is no memory for it.
func newLiteral(tls *libc.TLS, token string) literal {
	l := literal{blob: token[0] == 'x'}
	_, quoted, _ := strings.Cut(token, "'")
	quoted, closed := strings.CutSuffix(quoted, "'")
	if l.size = len(quoted) - strings.Count(quoted, "''"); l.blob {
		l.size = len(quoted) / 2
	}
	if l.p = libc.Xmalloc(tls, libc.Tsize_t(l.size)); l.p == 0 {
		return l
	}
	value := view(l.p, l.size)
	var err error
	if l.blob {
		_, err = hex.Decode(value, unsafe.Slice(unsafe.StringData(quoted), len(quoted)))
	} else {
		for part := range strings.SplitAfterSeq(quoted, "''") {
			if strings.HasSuffix(part, "''") {
				part = part[:len(part)-1]
			}
			value = value[copy(value, part):]
		}
	}
	if err != nil || !closed {
		libc.Xfree(tls, l.p)
		l.p = 0
	}
	return l
}

// bindLiterals gives the statement the values that were taken out of its text.
func (s *Stmt) bindLiterals() error {
	tls := s.conn.tls
	lib.Xsqlite3_reset(tls, s.p) // it may have run to its end, and takes no values then
	for i, l := range s.literals {
		number := int32(s.ParameterCount() + i + 1)
		var rc int32
		if l.blob {
			rc = lib.Xsqlite3_bind_blob64(tls, s.p, number, l.p, uint64(l.size), 0)
		} else {
			rc = lib.Xsqlite3_bind_text64(tls, s.p, number, l.p, uint64(l.size), 0, lib.SQLITE_UTF8)
		}
		if err := s.bindResult(rc); err != nil {
			return err
		}
	}
	return nil
}

// freeLiterals frees the values of a statement that has been finalized.
func (s *Stmt) freeLiterals() {
	for _, l := range s.literals {
		libc.Xfree(s.conn.tls, l.p)
	}
	s.literals = nil
}
