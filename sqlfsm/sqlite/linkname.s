// The compiler lets functions have no body in Go (linked.go) only where a package has
// a file in assembly.
