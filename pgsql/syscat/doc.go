// Package syscat is the rows that every database has in its system catalogs: those of
// PostgreSQL 15 and our own. They are text, so that a change can be read. pgsql/builtin makes
// its table of functions and operators of them, pgsql/catalog the schema in memory, the tables
// of a new database, and what is new for one that an older release has made.
//
// data has a file for each catalog, written by PostgreSQL (TestRows -rewrite), and polyreme.txt
// with what is ours, after a line "@NAME" for each catalog. The first line of a catalog's file
// names its columns, apart by tabs:
//
//	oid            each row gives the value, in this order
//	procost=1      a row that has another value gives it after those, as procost=10
//	prorettype:type    the value is an OID, and is given by the name of the type, class or
//	               function ("proc") that it belongs to, if that has no namesake
//	pronargs=*     follows from the row and those before it, unless it is given
//
// later.txt has rows in the form of pg_proc.txt for the functions of PostgreSQL 16 to 18. level18.txt has, in the form of
// polyreme.txt, what else a database gets at level 18 (Open18). PostgreSQL 18 writes both (TestLaterRows and TestLevel18Rows -rewrite).
//
// Values are in COPY's text format. docs/hacking.md tells how to add rows.
//
// What differs from a server's own rows: privileges (other than public's), statistics and
// pg_attribute.attoptions are left out, pg_node_tree is expression text, reg* types are OIDs;
// TOAST tables and rules are not there; the collations of libc and ICU are those of locales.txt. information_schema's views
// name base types instead of domains, spell out _pg_truetypid and _pg_truetypmod, and call
// _pg_expandarray in FROM. polyreme.txt has another query for pg_stat_replication. views.txt and domain_checks.txt are not catalogs: they have the
// queries of the views, and the definitions of the domains' constraints, plain and pretty.
package syscat

// Version is that of the rows: the version of the cluster (raftlog.Version) in which all nodes
// know them. When it is in force, the leader brings each database up to date by an entry of the
// log. Rows that change after a release need the next one.
const Version = 8
