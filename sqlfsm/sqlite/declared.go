package sqlite

import (
	"bytes"
	"regexp"
	"strings"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// What tables declare and SQLite tells only by the texts in sqlite_schema, or by what it has parsed of them.

// parseCurrent makes the parsed schema that of the state which the connection sees.
func (c *Conn) parseCurrent() error {
	_, err := c.QueryInt64("SELECT 1 FROM sqlite_schema LIMIT 1")
	return err
}

// HasTable tells whether the database has a table.
func (c *Conn) HasTable(table string) (bool, error) {
	found, err := c.find(findTable, table)
	return found != 0, err
}

// find looks a table or an index up in the parsed schema; 0 is none.
func (c *Conn) find(lookUp func(tls *libc.TLS, db, name, database uintptr) uintptr, name string) (uintptr, error) {
	if err := c.parseCurrent(); err != nil {
		return 0, err
	}
	text, err := cString(name)
	if err != nil {
		return 0, err
	}
	defer libc.Xfree(c.tls, text)
	return lookUp(c.tls, c.db, text, 0), nil
}

// DeclaresDeferred tells whether a table has a foreign key that is checked at the end
// of transactions.
func (c *Conn) DeclaresDeferred() (bool, error) {
	if err := c.parseCurrent(); err != nil {
		return false, err
	}
	for parent := c.schema.parsed().FfkeyHash.Ffirst; parent != 0; parent = at[lib.THashElem](parent).Fnext {
		for key := at[lib.THashElem](parent).Fdata; key != 0; key = at[lib.TFKey](key).FpNextTo {
			if at[lib.TFKey](key).FisDeferred != 0 {
				return true, nil
			}
		}
	}
	return false, nil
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
	terms, rest := splitList(list)
	for i := range terms {
		terms[i] = strings.TrimSuffix(terms[i], " DESC")
	}
	return strings.Trim(strings.TrimSpace(table), `"`), terms, strings.TrimPrefix(strings.TrimSpace(rest), "WHERE ")
}

// IndexHead returns the name of the index that a CREATE INDEX makes, and whether that is unique.
func IndexHead(sql string) (name string, unique bool) {
	head, _, _ := strings.Cut(sql, " ON ")
	return head[strings.LastIndexByte(head, ' ')+1:], strings.HasPrefix(head, "CREATE UNIQUE ")
}

// splitList takes apart what follows an opening parenthesis: the items up to the closing one, and what comes after that.
func splitList(list string) (items []string, rest string) {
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
				items = append(items, strings.TrimSpace(list[begin:i]))
				begin = i + 1
			}
		}
	}
	return items, list[begin:]
}
