// Package level says which version of PostgreSQL a database behaves as, 15 or 18.
//
// There is one engine. What PostgreSQL 16 to 18 have only added works at both levels (docs/decisions/0102). The level decides about
// the reported version, and about the closed list below of what would break a program that was written for version 15. Code asks for an
// item of the list by its name, and never compares levels:
//
//	if cat.Level.Has(level.NotNullRows) { … }
package level

import "polyreme/pgwire/pgerr"

// Level is that of a database. The zero value is the default.
type Level uint8

// The levels. That of a database only rises.
const (
	V15 Level = iota
	V18

	Newest = V18
)

// The closed list. Each item is the level that brings it.
const (
	// Catalogs: the system catalogs and views have the columns of version 18, and pg_proc lists the new functions. Columns such as
	// daticulocale and pg_stat_bgwriter.checkpoints_timed are gone.
	Catalogs = V18
	// Parameters: the configuration parameters are those of version 18, without lc_collate.
	Parameters = V18
	// NotNullRows: NOT NULL is a constraint with a name and a row in pg_constraint. It may be NOT VALID or NO INHERIT.
	NotNullRows = V18
	// Definitions: a table may have what the catalogs of version 15 cannot describe: virtual generated columns, temporal keys,
	// constraints that are NOT ENFORCED, and exclusion constraints over partitions. A partitioned table cannot be unlogged.
	Definitions = V18
	// BuiltinsFirst: a new built-in function such as uuidv7 goes before a user's function with the same arguments.
	BuiltinsFirst = V18
	// Maintain: MAINTAIN is a privilege on tables, and a part of ALL.
	Maintain = V18
	// RoleRules: each membership has its own options INHERIT and SET, and CREATEROLE reaches only the roles that its holder administers.
	// Roles belong to the cluster, so the level of the first database decides.
	RoleRules = V18
	// Multiranges: a multirange type has the owner and the privileges of its range type.
	Multiranges = V18
	// TriggerRoles: a deferred trigger runs as the role that changed the row, not as the role that commits.
	TriggerRoles = V18
	// KeptStatistics: a table with autovacuum_enabled = false is analyzed only by ANALYZE, so restored statistics stay.
	// A superuser may update the sizes in pg_class, and pg_stat_have_stats works.
	KeptStatistics = V18
	// Passwords: setting an MD5 password warns, a verifier has at most 512 bytes, and scram_iterations says how costly a new one is.
	Passwords = V18
	// MoreEvents: REINDEX and logins fire event triggers.
	MoreEvents = V18
	// OperatorLinks: ALTER OPERATOR sets a commutator, a negator, HASHES and MERGES. No two operators have the same commutator or negator.
	OperatorLinks = V18
	// PublishedGenerated: a publication may have stored generated columns, and must have those of a replica identity.
	PublishedGenerated = V18
	// Subscribers: a new subscription changes each table as its owner (run_as_owner = false), and has streaming = parallel.
	Subscribers = V18
	// Pipelines: from the second statement before a Sync on, the transaction is a block, in which SET LOCAL and LOCK work.
	Pipelines = V18
	// InfiniteResults: the difference to an infinite timestamp, and an interval times infinity, are infinite intervals and no errors.
	InfiniteResults = V18
	// Inheritance: a partition shares the identity columns of its table, a child has its own expression for a generated column, and a
	// partitioned table has an access method for its partitions.
	Inheritance = V18
	// Refusals: errors have the SQLSTATEs and the words of version 18, such as 23001 for RESTRICT. What 18 no longer allows is refused.
	Refusals = V18
	// InvalidIndexes: a CREATE INDEX CONCURRENTLY that fails for a row leaves an invalid index, which REINDEX builds.
	InvalidIndexes = V18
	// SafePath: the functions that REFRESH MATERIALIZED VIEW, CREATE INDEX and REINDEX run see only pg_catalog and pg_temp.
	SafePath = V18
	// Collations: there are the provider builtin and the collations unicode, pg_c_utf8 and pg_unicode_fast. Locales of ICU get their
	// standard form. LIKE and searches for a part of a text take a nondeterministic collation, and do not fail. A foreign key
	// with such a collation must have it on both sides.
	Collations = V18
	// EdgeCases: input and functions refuse, accept and report odd values as version 18 does. No immutable function gives another
	// value than at level 15, because an index may hold that value.
	EdgeCases = V18
	// BareColumns: pg_get_viewdef leaves out the name of the table before the columns of a query that has only one.
	BareColumns = V18
	// ExplainDetails: EXPLAIN has the text of version 18. It names windows and the columns of sub-queries, marks disabled operators,
	// and with ANALYZE shows buffers, searches of indexes and rows with two decimals. VERBOSE does not include the option WAY.
	ExplainDetails = V18
	// PresortedAggregates: one sort may serve aggregates with ORDER BY or DISTINCT, and the other aggregates then get the rows in that order.
	PresortedAggregates = V18
	// RangeComparisons: "x <@ range" with a constant range is a comparison with its bounds, which an index can serve. NULL is then not
	// in an empty range, and in one without bounds.
	RangeComparisons = V18
	// LockRules: NOWAIT gets a table for which others only wait behind the same transaction, and pg_get_publication_tables waits for DDL.
	LockRules = V18
)

// Setting is the name of the parameter that shows the level.
const Setting = "polyreme.postgres_version"

// versions has the release of PostgreSQL that each level follows.
var versions = [...]struct{ major, full, number string }{
	V15: {"15", "15.20", "150020"},
	V18: {"18", "18.6", "180006"},
}

// Parse returns the level with a major version.
func Parse(major string) (Level, error) {
	for l, v := range versions {
		if v.major == major {
			return Level(l), nil
		}
	}
	return V15, pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"%s\": \"%s\"", Setting, major).WithHint("Available values: 15, 18.")
}

// Has reports whether an item of the list holds at the level.
func (l Level) Has(item Level) bool { return l >= item }

// String returns the major version.
func (l Level) String() string { return versions[l].major }

// ServerVersion is the value of server_version: the version of PostgreSQL whose behaviour is followed, and whose server this is.
func (l Level) ServerVersion() string { return versions[l].full + " (Polyreme)" }

// ServerVersionNum is the value of server_version_num.
func (l Level) ServerVersionNum() string { return versions[l].number }
