package lookup

import (
	"errors"
	"fmt"
	"runtime/debug"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// Reporter raises errors about a text.
type Reporter struct {
	Common tree.Common
	SQL    string
	Views  int // positions are those of a stored text, not of sql
	depth  int
}

// Recover turns the panic of fail into err. It is for defer.
func Recover(err *error) {
	switch r := recover().(type) {
	case nil:
	case tree.Interruption:
		*err = r.Cause
	case *pgerr.Error:
		*err = r
	case error:
		if !errors.Is(r, catalog.ErrNeedsOIDs) {
			r = internal(r.Error())
		}
		*err = r
	default:
		*err = internal(fmt.Sprint(r))
	}
}

// internal is the error for a fault of the planner, which has panicked.
func internal(what string) error {
	e := pgerr.New(pgerr.InternalError, "plan: %s", what)
	e.Cause = string(debug.Stack())
	return e
}

// Fail raises err with the position of the byte offset pos.
func (r *Reporter) Fail(pos int, err *pgerr.Error) {
	if pos >= 0 && r.Views == 0 {
		err = err.At(ast.Character(r.SQL, pos))
	}
	panic(err)
}

// Failf raises a new error.
func (r *Reporter) Failf(pos int, code, format string, args ...any) {
	r.Fail(pos, pgerr.New(code, format, args...))
}

// Check raises err, if there is one, at pos.
func (r *Reporter) Check(pos int, err error) {
	if err != nil {
		r.Fail(pos, pgerr.From(err))
	}
}

// depthMax bounds the recursion of analysis. PostgreSQL's default stack ends at about the same depth.
const depthMax = 5000

// Enter counts a level of recursion; leave ends it.
func (r *Reporter) Enter(pos int) {
	r.Common.Check()
	if r.depth++; r.depth > depthMax {
		r.Fail(pos, pgerr.New(pgerr.StatementTooComplex, "stack depth limit exceeded").
			WithHint(`Increase the configuration parameter "max_stack_depth" (currently 2048kB), after ensuring the platform's stack depth limit is adequate.`))
	}
}

// Leave is the end of enter.
func (r *Reporter) Leave() { r.depth-- }
