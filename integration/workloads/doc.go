// Package workloads runs what applications do all day, with clients that never retry, as an ordinary role on
// three nodes. No client may get an error that PostgreSQL does not give, and every write that was acknowledged
// must be there at the end. The same holds while leaders are killed, except that the clients of a node which
// dies lose their connections.
//
// With POLYREME_ORACLE the workloads run on PostgreSQL, which shows that they ask no more than it does.
//
//	go test ./integration/workloads -v -time 1m -kills 20
//	scripts/with-postgres.sh go test ./integration/workloads
package workloads
