package plan

import (
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/define"
	"polyreme/pgsql/emit"
	"polyreme/pgsql/lookup"
)

// What callers see of the rooms behind this one.
type (
	Options  = lookup.Options
	Op       = emit.Op
	Free     = emit.Free
	OnCommit = define.OnCommit
)

// ErrNeedsTemporary is ddl.ErrNeedsTemporary.
var ErrNeedsTemporary = ddl.ErrNeedsTemporary
