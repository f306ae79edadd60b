// Package specs runs PostgreSQL's isolation suite (src/test/isolation) through PostgreSQL's own
// isolationtester, with each session on the next of three nodes. A spec passes if its output is one
// that the suite expects, apart from the order of the rows of queries without ORDER BY.
//
// testdata/differences.txt lists the specs that do not pass, each with its reason. The test fails for
// a spec that differs and is not listed, and for one that is listed and passes. The output of a listed
// spec is pinned: testdata/pinned15 has those of its permutations that are not as expected, and the test
// fails when they change. The suite of 18 has differences18.txt and pinned18.
//
//	make isolation             all specs; the outputs that differ are kept in bin/isolation
//	make isolation SPEC=nowait those whose name matches
//	make isolation REWRITE=1   writes the pins anew
//
// Without the flag -all, as in make check, only the specs run that pass and take little time.
// make check-long runs all of both suites.
package specs
