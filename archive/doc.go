// Package archive is the format in which the databases and the log of a cluster are kept outside of it. An archive has
// states, which are the pages of all databases at one index, and the log between them. The manual calls a state
// a base backup, and an index a log position. docs/decisions/0055, 0091 and 0092.
//
//	polyreme-archive.json   the label: format, cluster, id, and which key encrypts. Only this object is plain (label.go)
//	state/POSITION-CHAIN    a state: the sizes of its files, and the packs whose pages make them up (state.go)
//	pages/CHAIN-RANDOM      a pack: some pages of one database (pack.go)
//	sums/CHAIN-RANDOM       the hashes of these pages, by which another node finds those that it need not send
//	log/POSITION-AFTER      a segment: the entries after the index AFTER, with their outcomes (segment.go). Small ones are merged (merge.go)
//	point/POSITION-PLACE    the name of a restore point
//	manual/POSITION-CHAIN   a copy of a state that an operator has asked for, which never expires (kept.go)
//	periodic/POSITION-CHAIN a copy of the first state of a month or a year
//	proof                   what the last verification by schedule has found
//	handover                where the log ends of a cluster that leaves its work to a standby (succession.go)
//	probe/NODE              what a node writes to find out that it can
//
// POSITION is INDEX-TERM-TIME, in decimal, with the time in microseconds since 1970. So a listing is in the order of the log,
// and tells what can be restored (plan.go) and what is missing (survey.go).
//
// A chain begins with a full state. Each later state of it names all packs of the one before, and then those with the pages
// that have changed since. No pack ever changes: a chain goes as a whole when its last state has expired, but for the packs of kept states.
//
// # Objects
//
//	magic      "plyrobj" and the format, 1
//	body       encrypted by age, if the label says so:
//	  identity   the id of the cluster, a blank, the name of the object, a newline
//	  content    frames of Zstandard, with their checksums
//	checksum   CRC-32C of all before it, big endian
//
// # Invariants
//
//  1. An archive is of one cluster, and no other writes to it. A place that has lost its label is not written.
//  2. A state is written after its packs, and removed before them. So whatever is interrupted, what is listed is whole.
//  3. Two nodes that write at once do no harm: their logs are equal, and their packs have different names.
//  4. What a release has written stays readable: integration/backup/testdata has an archive of each.
//  5. Until it expires, a segment is removed only after another one with all its entries has been listed and read whole.
package archive
