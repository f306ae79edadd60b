// Package analyze makes typed trees of PostgreSQL's syntax trees, as its parse analysis does:
// names get their meaning (pgsql/analyze/lookup), operators and functions are chosen and operands
// converted (pgsql/analyze/typeconv), $n get their types, and what PostgreSQL refuses is refused with its
// words.
//
// One Analyzer does it for a text. It has a lookup.Names, in whose Findings it records what the
// statement does and depends on.
package analyze
