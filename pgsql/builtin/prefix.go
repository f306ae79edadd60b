package builtin

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/types"
)

// PatternSyntax is that of a pattern whose matches may all begin alike.
type PatternSyntax int64

// The syntaxes. Their numbers stand in statements of the log.
const (
	LikePattern PatternSyntax = iota + 1
	RegexpPattern
	PlainPrefix
)

// PrefixBound is pg_prefix_bound(pattern, syntax, side). Bytewise, no match is below the bound of side -1, and all are below that of side 1.
const PrefixBound = "pg_prefix_bound"

func prefixBound(_ *Env, a []types.Value) (types.Value, error) {
	bound := PatternSyntax(a[1].Int64()).Prefix(a[0].Bytes)
	if a[2].Int64() > 0 {
		if bound = Successor(bound); bound == nil {
			return types.BlobValue([]byte{0}), nil // SQLite sorts it after all texts
		}
	}
	return types.Value{Kind: types.Text, Bytes: append([]byte{}, bound...)}, nil
}

// Prefix returns what all matches of a pattern begin with. It may be less than that.
func (s PatternSyntax) Prefix(pattern []byte) []byte {
	switch s {
	case LikePattern:
		return likePrefix(pattern)
	case RegexpPattern:
		return regexpPrefix(pattern)
	}
	return pattern
}

// OnlyPrefix tells whether no other text than its prefix matches a pattern. It may answer false for such a pattern, too.
func (s PatternSyntax) OnlyPrefix(pattern []byte) bool {
	prefix, whole := string(s.Prefix(pattern)), string(pattern)
	if s == RegexpPattern {
		return whole == "^"+prefix+"$" || whole == "^("+prefix+")$"
	}
	return s == LikePattern && whole == likeEscapes.Replace(prefix)
}

var likeEscapes = strings.NewReplacer(`\`, `\\`, `%`, `\%`, `_`, `\_`)

func likePrefix(pattern []byte) (prefix []byte) {
	for i := 0; i < len(pattern); i++ {
		switch pattern[i] {
		case '%', '_':
			return prefix
		case '\\':
			if i++; i == len(pattern) {
				return prefix
			}
		}
		prefix = append(prefix, pattern[i])
	}
	return prefix
}

func regexpPrefix(pattern []byte) (prefix []byte) {
	const special = `\^$.[]()*+?{}`
	rest, anchored := bytes.CutPrefix(pattern, []byte("^"))
	if !anchored || bytes.ContainsRune(rest, '|') {
		return nil
	}
	if all, ok := bytes.CutSuffix(rest, []byte(")$")); ok && bytes.HasPrefix(all, []byte("(")) && !bytes.ContainsAny(all[1:], "()") { // of SIMILAR TO, and of psql
		rest = bytes.TrimPrefix(all[1:], []byte("?:"))
	}
	for len(rest) > 0 {
		_, size := utf8.DecodeRune(rest)
		if len(rest) > 1 && rest[0] == '\\' && bytes.ContainsAny(rest[1:2], special+"-/_") {
			rest = rest[1:]
		} else if bytes.ContainsAny(rest[:size], special) {
			break
		}
		if bytes.IndexAny(rest[size:], "*?{(") == 0 { // it may be left out, also after a comment
			break
		}
		prefix, rest = append(prefix, rest[:size]...), rest[size:]
	}
	return prefix
}

// Successor returns a text that is bytewise above all that begin with prefix, and close to them; nil if there is none.
func Successor(prefix []byte) []byte {
	for len(prefix) > 0 {
		last, size := utf8.DecodeLastRune(prefix)
		if prefix = prefix[:len(prefix)-size]; utf8.ValidRune(last + 1) {
			return utf8.AppendRune(bytes.Clone(prefix), last+1)
		}
	}
	return nil
}
