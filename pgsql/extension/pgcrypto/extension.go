// Package pgcrypto is the extension pgcrypto: digests, hashes of passwords, and ciphers.
package pgcrypto

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
)

//go:embed 1-pgcrypto.txt
var rows string

// Extension is pgcrypto.
var Extension = &extension.Extension{
	Name: "pgcrypto", Rows: rows, Functions: register,
}
