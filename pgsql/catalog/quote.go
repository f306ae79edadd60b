package catalog

import (
	"strings"

	"polyreme/pgsql/parse/quote"
)

// QuoteIdent returns the identifier as it must be written in SQL.
func QuoteIdent(name string) string { return quote.Ident(name) }

// QualifiedName returns schema.name, each quoted where it must be.
func QualifiedName(schema, name string) string { return QuoteIdent(schema) + "." + QuoteIdent(name) }

// RelationName returns the relation's name as the search path requires: bare
// where it is visible, else qualified.
func (c *Catalog) RelationName(r *Relation, path []string) string {
	if v := c.Resolve(path, r.Name); v != nil && v.OID == r.OID {
		return QuoteIdent(r.Name)
	}
	return QualifiedName(r.SchemaName, r.Name)
}

// ParseName splits a possibly qualified name as PostgreSQL reads it in
// to_regclass: parts are folded to lower case unless quoted. ok is false where
// it is no name.
func ParseName(text string) (parts []string, ok bool) {
	rest := strings.TrimSpace(text)
	for {
		var part string
		if part, rest, ok = cutIdent(rest, "."); !ok {
			return nil, false
		}
		parts = append(parts, part)
		rest = strings.TrimLeft(rest, " \t\n\r\f")
		if rest == "" {
			return parts, true
		}
		if rest[0] != '.' {
			return nil, false
		}
		rest = strings.TrimLeft(rest[1:], " \t\n\r\f")
	}
}

// SplitNames takes apart a list of names as settings have them: "$user", public.
func SplitNames(list string) []string {
	names := []string{}
	for rest := strings.TrimLeft(list, " "); rest != ""; {
		name, after, ok := cutIdent(rest, ",")
		if !ok {
			if after, ok = strings.CutPrefix(rest, `""`); !ok {
				return names
			}
		}
		names = append(names, name)
		if rest, ok = strings.CutPrefix(strings.TrimLeft(after, " "), ","); !ok {
			return names
		}
		rest = strings.TrimLeft(rest, " ")
	}
	return names
}

// cutIdent cuts one identifier from the front of text. Without quotes it goes up to a blank or the separator.
func cutIdent(text, separator string) (ident, rest string, ok bool) {
	if strings.HasPrefix(text, `"`) {
		for i := 1; i < len(text); i++ {
			if text[i] != '"' {
				continue
			}
			if i+1 < len(text) && text[i+1] == '"' {
				i++
				continue
			}
			return strings.ReplaceAll(text[1:i], `""`, `"`), text[i+1:], i > 1
		}
		return "", "", false
	}
	i := strings.IndexAny(text+separator, separator+" \t\n\r\f")
	return asciiLower(text[:i]), text[i:], i > 0
}

func asciiLower(s string) string {
	for i := range len(s) {
		if s[i] >= 'A' && s[i] <= 'Z' {
			b := []byte(s)
			for ; i < len(b); i++ {
				if b[i] >= 'A' && b[i] <= 'Z' {
					b[i] += 'a' - 'A'
				}
			}
			return string(b)
		}
	}
	return s
}
