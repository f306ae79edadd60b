// Package sqlitefile moves tables between a SQLite file and a database. To the database it is an ordinary client of
// the PostgreSQL protocol. docs/moving.md has what becomes of each type and constraint.
//
// Import reads the file twice. SQLite lets any column hold any value, so the first pass finds for each column a type
// that all its values fit (reading.go). The second copies the rows into a schema of the import's own. Defaults, checks,
// indexes and foreign keys follow one by one, so that the server judges each against the rows. One transaction then moves
// all tables to their place.
//
// Export reads one snapshot into a temporary file, which gets its name when it is complete.
//
// Invariants:
//
//  1. Each row arrives, or the whole fails. All else that does not arrive as it was is a Finding.
//  2. Nothing that exists is changed or overwritten, on either side.
//  3. No text of one side is run on the other. Names and literals are quoted anew, and expressions are built anew from
//     the operators and functions that both sides have (import_expr.go, export_expr.go).
//  4. Memory grows with the schema and the largest row, not with the number of rows.
package sqlitefile

// Config names the two sides.
type Config struct {
	File   string
	URL    string // of the database, as libpq takes it; the variables PGHOST and so on give what it lacks
	Schema string
	Report Reporter
}
