// Package replication has real consumers of logical replication follow real clusters, has clusters subscribe to PostgreSQL, and runs
// polyreme migrate.
package replication
