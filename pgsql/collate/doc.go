// Package collate orders texts as languages do, by the Unicode Collation Algorithm, and changes their case.
// https://www.unicode.org/reports/tr10/
//
// Each character has weights on three levels: the letter (primary), its accents (secondary), and its case or variant
// (tertiary). Two texts are compared by all their primary weights, then by all secondary ones, and so on. A language
// tailors the weights: in Swedish ä is a letter after z.
//
// The weights are those of golang.org/x/text/collate. What ICU does with them beyond that library is done here: the
// order of scripts, a level for case, upper case first, accents from the end, and numbers by their values.
//
// Indexes are in these orders, and all nodes must agree on them. So a Collation has a name that says all about it,
// beginning with Version, and TestPinnedOrders fails when a key changes. docs/decisions/0066.
package collate

// Version begins the name of each Collation. Other weights need another version, beside this one.
const Version = "uca1"
