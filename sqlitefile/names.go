package sqlitefile

import (
	"cmp"
	"strconv"
	"strings"
)

// ident quotes a name, in the same way for both sides.
func ident(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// literal quotes a text, in the same way for both sides: the connection has standard_conforming_strings.
func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// join writes a list.
func join[T any](items []T, text func(T) string) string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = text(item)
	}
	return strings.Join(texts, ", ")
}

// fold makes names equal that SQLite takes for one. It knows the case of ASCII only.
func fold(name string) string {
	b := []byte(name)
	for i, c := range b {
		if 'A' <= c && c <= 'Z' {
			b[i] += 'a' - 'A'
		}
	}
	return string(b)
}

// nameBytesMax is the length of PostgreSQL's names.
const nameBytesMax = 63

// namespace has the names that are taken, as its side compares them.
type namespace struct {
	taken map[string]bool
	key   func(name string) string
}

func sqliteNames() namespace { return namespace{map[string]bool{}, fold} }

func postgresNames(taken ...string) namespace {
	n := namespace{map[string]bool{}, func(name string) string { return name }}
	n.reserve(taken...)
	return n
}

func (n namespace) reserve(names ...string) {
	for _, name := range names {
		n.taken[n.key(name)] = true
	}
}

// take returns the name that is wanted if that is valid and free, and else a similar one.
func (n namespace) take(wanted string) string {
	wanted = cmp.Or(strings.ToValidUTF8(wanted, "_"), "_")
	for i, suffix := 1, ""; ; i, suffix = i+1, "_"+strconv.Itoa(i) {
		name := strings.ToValidUTF8(wanted[:min(len(wanted), nameBytesMax-len(suffix))], "") + suffix
		if !n.taken[n.key(name)] {
			n.reserve(name)
			return name
		}
	}
}
