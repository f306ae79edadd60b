package publisher

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"polyreme/logical/changes"
	"polyreme/pgsql/parse/quote"
)

// Name is that of a table.
type Name struct{ Schema, Table string }

// String is the name in messages.
func (n Name) String() string { return n.Schema + "." + n.Table }

// SQL is the name in statements.
func (n Name) SQL() string { return quote.Ident(n.Schema) + "." + quote.Ident(n.Table) }

// List joins some texts with commas, each as a function of package quote writes it.
func List(items []string, quoted func(string) string) string {
	all := make([]string, len(items))
	for i, item := range items {
		all[i] = quoted(item)
	}
	return strings.Join(all, ", ")
}

// Missing returns those of some publications that are not there.
func (c *Conn) Missing(ctx context.Context, publications []string) ([]string, error) {
	rows, err := c.query(ctx, "SELECT pubname FROM pg_publication", 1)
	return slices.DeleteFunc(slices.Clone(publications), func(name string) bool {
		return slices.ContainsFunc(rows, func(row []string) bool { return row[0] == name })
	}), failed(err, "receive list of publications from the publisher")
}

// Tables returns those of some publications. A partition is left out if one of them has it under the name of a table above it.
func (c *Conn) Tables(ctx context.Context, publications []string) (names []Name, err error) {
	rows, err := c.query(ctx, `WITH t AS (SELECT DISTINCT schemaname, tablename, format('%I.%I', schemaname, tablename)::regclass::oid AS oid
		FROM pg_publication_tables WHERE pubname IN (`+List(publications, quote.Literal)+`))
		SELECT schemaname, tablename FROM t WHERE NOT EXISTS (
			SELECT FROM pg_partition_ancestors(t.oid) a WHERE a.relid::oid <> t.oid AND a.relid::oid IN (SELECT oid FROM t)) ORDER BY 1, 2`, 2)
	for _, row := range rows {
		names = append(names, Name{row[0], row[1]})
	}
	return names, failed(err, "receive list of replicated tables from the publisher")
}

// slotName is quoted always: the grammar of replication commands has other key words than SQL.
func slotName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// CreateSlot makes a slot for pgoutput.
func (c *Conn) CreateSlot(ctx context.Context, name string) error {
	_, err := c.query(ctx, "CREATE_REPLICATION_SLOT "+slotName(name)+" LOGICAL pgoutput NOEXPORT_SNAPSHOT", 4)
	return failed(err, "create replication slot \"%s\"", name)
}

// DropSlot drops a slot as soon as it has no consumer.
func (c *Conn) DropSlot(ctx context.Context, name string) error {
	_, err := c.query(ctx, "DROP_REPLICATION_SLOT "+slotName(name)+" WAIT", 0)
	return failed(err, "drop replication slot \"%s\" on publisher", name)
}

// TakeSnapshot has all further queries see the transactions that were committed before an LSN, which it returns, and no others.
func (c *Conn) TakeSnapshot(ctx context.Context) (lsn changes.LSN, err error) {
	var rows [][]string
	if _, err = c.query(ctx, "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ", 0); err == nil {
		rows, err = c.query(ctx, "CREATE_REPLICATION_SLOT polyreme_copy_"+strings.ToLower(rand.Text())+" TEMPORARY LOGICAL pgoutput USE_SNAPSHOT", 4)
	}
	if err == nil && len(rows) != 1 {
		err = errors.New("the new slot has no LSN")
	} else if err == nil {
		lsn, err = changes.ParseLSN(rows[0][1])
	}
	return lsn, failed(err, "take a snapshot at the publisher")
}

// Table is a table as some publications have it.
type Table struct {
	Name
	Columns   []string
	Generated []string // those of Columns that the publisher computes
	// Key has the columns that identify a row in the stream, if a query can go on after a value of them. Else it is nil.
	Key []string

	partitioned bool
	filter      string // "" for all rows
}

// Describe returns a table of some publications.
func (c *Conn) Describe(ctx context.Context, name Name, publications []string) (_ *Table, err error) {
	defer func() { err = failed(err, "fetch table info for table \"%s\" from publisher", name) }()
	t := &Table{Name: name}
	published := fmt.Sprintf("pg_publication_tables p WHERE pubname IN (%s) AND schemaname = %s AND tablename = %s",
		List(publications, quote.Literal), quote.Literal(name.Schema), quote.Literal(name.Table))
	listed := "true"
	if c.version >= 15 {
		listed = "NOT EXISTS (SELECT FROM " + published + " AND attname <> ALL (attnames))"
		if t.filter, err = c.rowFilter(ctx, published); err != nil {
			return nil, err
		}
	}
	// The operators of other types than these may be in any schema, and a comparison might then have another order than ORDER BY.
	rows, err := c.query(ctx, `SELECT attname, `+listed+`, attgenerated <> '', relkind = 'p', y.typtype = 'e' OR y.typnamespace = 'pg_catalog'::regnamespace,
		(SELECT min(k.place) FROM pg_index i, unnest(i.indkey::int2[]) WITH ORDINALITY k (num, place)
		WHERE indrelid = c.oid AND indimmediate AND CASE relreplident WHEN 'i' THEN indisreplident ELSE indisprimary END AND k.num = attnum AND k.place <= indnkeyatts)
		FROM pg_class c JOIN pg_attribute ON attrelid = c.oid JOIN pg_type y ON y.oid = atttypid
		WHERE c.oid = `+quote.Literal(name.SQL())+`::regclass AND attnum > 0 AND NOT attisdropped ORDER BY 6, attnum`, 6)
	resumes := true
	for _, row := range rows {
		column, sent, generated, plain, inKey := row[0], row[1] == "t", row[2] == "t", row[4] == "t", row[5] != ""
		if t.partitioned = row[3] == "t"; inKey {
			t.Key, resumes = append(t.Key, column), resumes && sent && plain && !generated
		}
		if sent && (!generated || c.version >= 18) {
			if t.Columns = append(t.Columns, column); generated {
				t.Generated = append(t.Generated, column)
			}
		}
	}
	if !resumes {
		t.Key = nil
	}
	return t, err
}

// rowFilter returns the condition that a row meets if one of some rows of pg_publication_tables lets it pass.
func (c *Conn) rowFilter(ctx context.Context, published string) (string, error) {
	rows, err := c.query(ctx, "SELECT DISTINCT rowfilter FROM "+published, 1)
	var filters []string
	for _, row := range rows {
		if filters = append(filters, "("+row[0]+")"); row[0] == "" {
			return "", err
		}
	}
	return strings.Join(filters, " OR "), err
}

// Rows gives take the rows of a table, as texts with nil for NULL, each valid for the call. If the table has a Key, they come in its order, and
// begin after some values of it unless these are nil. An error of take is returned as it is.
func (c *Conn) Rows(ctx context.Context, t *Table, after []string, take func([][]byte) error) error {
	sql := "SELECT " + List(t.Columns, quote.Ident) + " FROM "
	if !t.partitioned {
		sql += "ONLY "
	}
	if sql += t.SQL() + " WHERE true"; t.filter != "" {
		sql += " AND (" + t.filter + ")"
	}
	if after != nil {
		sql += " AND (" + List(t.Key, quote.Ident) + ") > (" + List(after, quote.Literal) + ")"
	}
	if t.Key != nil {
		sql += " ORDER BY " + List(t.Key, quote.Ident)
	}
	refusal, err := c.each(ctx, sql, len(t.Columns), take)
	if refusal != nil {
		return refusal
	}
	return failed(err, "copy table \"%s\" from publisher", t.Name)
}
