// Package typeconv has PostgreSQL's rules of type conversion (chapter 10 of its manual) as
// functions over types alone: which casts may be used where, and which of several operators or
// functions a call means.
package typeconv
