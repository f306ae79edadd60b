// Package ddl plans statements about the schema. A statement becomes a Change: the catalog after
// it, and the SQLite statements that bring the file there, the catalog's own rows among them.
//
// One Planner makes the change, and asks its analyzer about expressions and queries. Who may run the
// statement is for pgsql/ddl/admin to decide.
package ddl
