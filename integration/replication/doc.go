// Package replication has real consumers of logical replication follow real clusters: PostgreSQL as a subscriber, pg_recvlogical and pglogrepl.
package replication
