package syscat

import (
	"iter"
	"sync"
)

// level18 returns the rows of level18.txt by their catalog, and those of later.txt as pg_proc's.
var level18 = sync.OnceValue(func() map[string]string {
	rows := sections(file("level18"))
	rows["pg_proc"] = file("later")
	return rows
})

// Names18 are the catalogs of a database's own that get rows at level 18.
var Names18 = []string{"pg_class", "pg_type", "pg_attribute", "pg_proc", "pg_collation", "pg_description"}

// Open18 returns the rows that level 18 brings to a catalog. They replace all rows with the same value in the first column.
func Open18(catalog string) *Table {
	t := Open(catalog)
	t.text = [2]string{level18()[catalog]}
	return t
}

// Select18 is the Select of Open18.
func Select18(catalog, columns string) iter.Seq[[]string] { return Open18(catalog).selected(columns) }
