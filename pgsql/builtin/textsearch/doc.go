// Package textsearch is PostgreSQL's full text search: it takes a text apart into tokens,
// normalizes these by the dictionaries of a configuration to the lexemes of a tsvector, finds
// out whether one matches a tsquery, how well, and shows the places. The types themselves are
// in pgsql/types.
//
//	text ── scanner ──▶ tokens ── Config ──▶ lexemes ── types.TSVector
//	                    kinds 1 to 23        dictionary: lower case, stop words, stem
//
// # What a cluster agrees on
//
// Columns are generated and indexes filled by these functions where the log is applied, so all
// nodes must give the same lexemes. These follow from the scanner, from the stop words in
// stopwords, from the dictionaries in samples, from the stemmers of the module snowballstem in the version that go.mod names, and
// from Go's tables of Unicode. To change one of them is to change what the log means, and needs a
// version of the cluster (raftlog.Version).
package textsearch
