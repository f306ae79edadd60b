// Package ddl plans statements about the schema. A statement becomes a Change: the catalog after
// it, and the SQLite statements that bring the file there, the catalog's own rows among them.
package ddl
