// Package tidy holds the rules of the house as tests: which room may import
// which, one door per pillar, no clock and no order of maps in what applies the log, no
// search in the text of SQL, no sleeping tests, a doc for each package, and no part of the
// planner that embeds another.
package tidy
