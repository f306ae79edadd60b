// Package routine reads what CREATE FUNCTION and CREATE PROCEDURE declare: the signature, the
// attributes, settings and the body as the catalog keeps it. pgsql/plan/ddl changes the schema by it.
package routine
