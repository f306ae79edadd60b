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

// MayBeStale tells whether a newer catalog may not give an error.
func MayBeStale(err error) bool {
	return pgerr.Code(err) == pgerr.ObjectNotInPrerequisiteState ||
		UnknownName(pgerr.Code(err)) || types.IsUnknownLabel(err) || slices.Contains(ofAuthority, pgerr.Code(err))
}

// ofAuthority are the errors that a newer state of privileges and databases may not give.
var ofAuthority = []string{pgerr.InsufficientPrivilege, pgerr.InvalidCatalogName, "42P04", pgerr.DependentObjectsStillExist}

// UnknownName tells whether an error may come from a catalog that is behind.
func UnknownName(code string) bool {
	switch code {
	case pgerr.UndefinedTable, pgerr.UndefinedColumn, pgerr.UndefinedObject, pgerr.UndefinedFunction,
		pgerr.InvalidSchemaName, pgerr.DuplicateTable, pgerr.DuplicateObject, pgerr.DuplicateColumn, pgerr.DuplicateSchema:
		return true
	}
	return false
}
