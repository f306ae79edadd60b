// Package pure finds and runs the functions of users that need no session.
//
// A function is pure if its result depends on its arguments alone: its body reads no table, tells the client nothing, names only what is built in, and uses
// nothing that depends on a setting or the time. The word IMMUTABLE does not prove that, so Is inspects the body.
//
// Any node can compute the keys of an index over such functions at any time, so the table need not store them (catalog.HiddenColumn).
// Formula runs these functions in the interpreter that sessions use, and always under the default settings.
package pure
