// Package databases is the state machine of a whole cluster: an sqlfsm.Store for each database, all fed by
// the one log. Entries of different databases are applied in parallel. docs/decisions/0043.
//
//	db.sqlite                        the first database, always open; it has raft's configuration as well
//	db.sqlite-others/manifest        which others there are, and how far all are durable
//	db.sqlite-others/OID/db.sqlite   opened when it is needed, and closed when it is idle or room is short
//	db.sqlite-others/incoming-OID    the bytes so far of a database that is being loaded
//	db.sqlite-others/spill-*         copies for a snapshot that is being sent
//
// Files reach the disk each at its own pace, and after a crash each takes from the log what it lacks.
// An entry that changes what all share is a barrier, whose steps are durable one before the next:
//
//  1. all files, with the entries before it
//  2. the entry, in its own database
//  3. the copy of what is shared in the first database, from which others take theirs
//  4. the files of new databases
//  5. the manifest; the files of dropped databases go then
//
// So no entry is ever applied with other roles, and no template copied in another state, than at
// its place in the log.
package databases
