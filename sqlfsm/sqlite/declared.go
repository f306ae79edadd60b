package sqlite

import (
	"bytes"
	"regexp"
	"strings"
)

// What tables declare and SQLite tells only by the texts in sqlite_schema.

// DeclaresDeferred tells whether a table may have a foreign key that is checked at the end
// of transactions.
func (c *Conn) DeclaresDeferred() (bool, error) {
	n, err := c.QueryInt64("SELECT count(*) FROM sqlite_schema WHERE type = 'table' AND sql LIKE '%INITIALLY DEFERRED%'")
	return n > 0, err
}

// foreignKeyDeclaration matches a named foreign key in the text of a table, and texts in
// quotes, in which there is none.
var foreignKeyDeclaration = regexp.MustCompile(`(?i)'[^']*'|CONSTRAINT\s+"?(f[0-9]+)"?\s+FOREIGN\s+KEY`)

// ForeignKeyNames returns the names of the foreign keys in the definition of a table, in
// its order.
func ForeignKeyNames(definition []byte) []string {
	var names []string
	for _, m := range foreignKeyDeclaration.FindAllSubmatch(definition, -1) {
		if m[1] != nil {
			names = append(names, string(bytes.ToLower(m[1])))
		}
	}
	return names
}

// IndexTerms returns the table of an index, what it is over, without an order, and the condition of a
// partial one, by its definition, which package ddl writes:
//
//	CREATE UNIQUE INDEX i2 ON t1 (lower(c1), c2 DESC) WHERE …
func IndexTerms(sql string) (table string, terms []string, where string) {
	_, definition, _ := strings.Cut(sql, " ON ")
	table, list, ok := strings.Cut(definition, "(")
	if !ok {
		return "", nil, ""
	}
	depth, begin, quoted := 1, 0, byte(0)
	for i := 0; i < len(list) && depth > 0; i++ {
		switch c := list[i]; {
		case quoted != 0:
			if c == quoted {
				quoted = 0
			}
		case c == '\'' || c == '"':
			quoted = c
		case c == '(':
			depth++
		case c == ')' || c == ',' && depth == 1:
			if c == ')' {
				depth--
			}
			if c == ',' || depth == 0 {
				terms = append(terms, strings.TrimSuffix(strings.TrimSpace(list[begin:i]), " DESC"))
				begin = i + 1
			}
		}
	}
	where = strings.TrimPrefix(strings.TrimSpace(list[begin:]), "WHERE ")
	return strings.Trim(strings.TrimSpace(table), `"`), terms, where
}
