package plans

import (
	"errors"
	"slices"

	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Translate gives the error that PostgreSQL would report for a failed operation of the plan.
func (p *Plan) Translate(err error, env *types.Env) error {
	var e *pgerr.Error
	if !errors.As(err, &e) {
		return err
	}
	return plan.TranslateError(p.Catalog, p.Statement, e, RawValues, env)
}

// RawValues decodes the values that a raw error carries.
func RawValues(detail string) ([]types.Value, error) {
	var values []types.Value
	for rest := []byte(detail); len(rest) > 0; {
		var one [1]types.Value
		var err error
		if rest, err = raftlog.DecodeValues(rest, one[:]); err != nil {
			return nil, err
		}
		values = append(values, one[0])
	}
	return values, nil
}

// MayBeStale tells whether a statement that could not be planned might be for a newer catalog. Nearly any error may come of a
// column, a key or a privilege that has just been changed.
func MayBeStale(err error) bool {
	code := pgerr.Code(err)
	return len(code) == 5 && slices.Contains([]string{"0A", "22", "2B", "3D", "3F", "42", "55"}, code[:2]) && code != pgerr.LockNotAvailable
}
