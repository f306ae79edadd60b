// Package dumps tests the ways into and out of Polyreme with real programs: PostgreSQL's dumps and SQLite's files.
package dumps
