package plan

import (
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/ddl"
)

// What callers see of the rooms behind this one.
type (
	Options  = lookup.Options
	Op       = ddl.Op
	OnCommit = ddl.OnCommit
)

// ErrNeedsTemporary is ddl.ErrNeedsTemporary.
var ErrNeedsTemporary = ddl.ErrNeedsTemporary
