package random

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// migrationSchema has a table of each kind of key, with more rows than a cramped node keeps in memory. dump shows all tables at the end,
// with their definitions. Of a column whose name begins with "drawn" it shows only how many values there are, since chance or the order of the
// stored rows decides about them.
const migrationSchema = `
CREATE TYPE pair AS (a int, b int);
CREATE FUNCTION number_of(v text) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN length(v) + ascii(right(v, 1)); END';
CREATE FUNCTION impure(v text) RETURNS int IMMUTABLE SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN RETURN length(v) + ascii(right(v, 1)); END';
CREATE FUNCTION seven() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 7; END';
CREATE TABLE keyed (id int PRIMARY KEY, n int, s text);
CREATE TABLE named (id numeric PRIMARY KEY, n int, p pair);
CREATE TABLE heap (id int, s text, tags int[]);
CREATE TABLE parted (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
CREATE TABLE parted_low PARTITION OF parted FOR VALUES FROM (MINVALUE) TO (7);
CREATE TABLE parted_high PARTITION OF parted DEFAULT;
CREATE TABLE owner (id int PRIMARY KEY);
INSERT INTO keyed SELECT id, id, 's' || id FROM generate_series(1, 12) id;
INSERT INTO named SELECT id, id, (id, -id)::pair FROM generate_series(1, 12) id;
INSERT INTO heap SELECT id, 's' || id, ARRAY[id, id % 3] FROM generate_series(1, 12) id;
INSERT INTO parted SELECT id, id FROM generate_series(1, 12) id;
INSERT INTO owner SELECT generate_series(1, 3);
CREATE FUNCTION dump() RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE t record;
BEGIN
	FOR t IN SELECT c.oid, relname, string_agg(attname || ' ' || format_type(atttypid, atttypmod) || CASE WHEN attnotnull THEN '!' ELSE '' END, ' ' ORDER BY attnum) AS columns,
			string_agg(attname, ', ' ORDER BY attnum) FILTER (WHERE attname NOT LIKE 'drawn%') AS shown,
			string_agg(', count(DISTINCT ' || attname || ')', '' ORDER BY attnum) FILTER (WHERE attname LIKE 'drawn%') AS drawn
		FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
		WHERE relnamespace = 'random'::regnamespace AND relkind = 'r' GROUP BY 1, 2
	LOOP
		RETURN NEXT t.relname || ' has ' || t.columns;
		RETURN QUERY EXECUTE format('SELECT %L || ROW(%s)::text FROM %1$I', t.relname, t.shown);
		RETURN QUERY EXECUTE format('SELECT %L || '' counts '' || ROW(count(*)%s)::text FROM %1$I', t.relname, t.drawn);
		RETURN QUERY SELECT concat_ws(' ', t.relname, indexrelid::regclass, indisunique, indisvalid, indpred IS NULL) FROM pg_index WHERE indrelid = t.oid;
		RETURN QUERY SELECT t.relname || ' ' || conname || ' ' || convalidated FROM pg_constraint WHERE conrelid = t.oid;
	END LOOP;
END $$`

// A column is one besides id, which every table has.
type column struct{ name, kind string }

// kinds are the types that columns are given.
var kinds = []string{"int", "bigint", "numeric", "text", "varchar", "int[]", "pair"}

// valueOf returns a value of a type that is made of an integer.
func valueOf(kind, number string) string {
	switch kind {
	case "text", "varchar":
		return "('v' || " + number + ")"
	case "int[]":
		return "ARRAY[" + number + ", 1]"
	case "pair":
		return "(" + number + ", 0)::pair"
	}
	return "(" + number + ")"
}

// A table is what the generator expects a table to be. Where a statement has failed, the servers have another one, and must then
// agree on the errors.
type table struct {
	name    string
	columns []column
	indexes []string
}

// model has the tables that the sessions expect.
type model []table

func (m model) clone() model {
	m = slices.Clone(m)
	for i, t := range m {
		m[i] = table{t.name, slices.Clone(t.columns), slices.Clone(t.indexes)}
	}
	return m
}

func firstModel() model {
	return model{
		{name: "keyed", columns: []column{{"n", "int"}, {"s", "text"}}},
		{name: "named", columns: []column{{"n", "int"}, {"p", "pair"}}},
		{name: "heap", columns: []column{{"s", "text"}, {"tags", "int[]"}}},
		{name: "parted", columns: []column{{"n", "int"}}},
	}
}

// list returns the columns whose values both servers agree on.
func (t *table) list() string {
	names := []string{"id"}
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	return strings.Join(names, ", ")
}

// chance draws the parts of statements.
type chance struct {
	*rand.Rand
	last int // the last number that was given out
}

func pick[T any](c *chance, among ...T) T { return among[c.IntN(len(among))] }

// fresh returns a number that no other name and no row has. The 99 numbers after it are free, too.
func (c *chance) fresh() int {
	c.last += 100
	return c.last
}

func (c *chance) name(prefix string) string { return fmt.Sprint(prefix, c.fresh()/100) }

// number returns an integer that depends on a row of a table, in half of the cases by a function that only a session can run.
func (c *chance) number(t *table) string {
	return fmt.Sprintf(pick(c, "length(%s::text)", "number_of(%s::text)"), pick(c, t.columns...).name)
}

// insert adds so many rows to a table.
func (c *chance) insert(t *table, rows int) string {
	first, col := c.fresh(), pick(c, t.columns...)
	if rows == 1 {
		return fmt.Sprintf("INSERT INTO %s (id, %s) VALUES (%d, %s)", t.name, col.name, first, valueOf(col.kind, fmt.Sprint(first)))
	}
	return fmt.Sprintf("INSERT INTO %s (id, %s) SELECT i, %s FROM generate_series(%d, %d) i", t.name, col.name, valueOf(col.kind, "i"), first, first+rows-1)
}

// changeRow updates or deletes one of the first rows.
func (c *chance) changeRow(t *table) string {
	if id, col := 1+c.IntN(12), pick(c, t.columns...); c.IntN(4) > 0 {
		return fmt.Sprintf("UPDATE %s SET %s = %s WHERE id = %d", t.name, col.name, valueOf(col.kind, fmt.Sprint(c.fresh())), id)
	}
	return fmt.Sprintf("DELETE FROM %s WHERE id = %d", t.name, 1+c.IntN(12))
}
