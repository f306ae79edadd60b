package catalog

import (
	"maps"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// alteredFunction is what ALTER FUNCTION may change of a function that an extension owns.
type alteredFunction struct {
	volatility byte
	config     []string
}

// function returns that of one of the extension's functions, as it is now.
func (x *Extension) function(oid types.OID) alteredFunction {
	if altered, ok := x.altered[oid]; ok {
		return altered
	}
	return alteredFunction{volatility: builtin.FunctionByOID(oid).Volatility}
}

func (x *Extension) alter(oid types.OID, to alteredFunction) {
	original := to.volatility == builtin.FunctionByOID(oid).Volatility && len(to.config) == 0
	if _, altered := x.altered[oid]; original && !altered { // as nearly all are when the catalog is loaded
		return
	}
	all := map[types.OID]alteredFunction{}
	maps.Copy(all, x.altered)
	if all[oid] = to; original {
		delete(all, oid)
	}
	if x.altered = all; len(all) == 0 {
		x.altered = nil
	}
}

// AlterMember keeps the volatility and the SET clauses of a changed copy of an extension's function.
func (e *Edit) AlterMember(f *Function) {
	e.Extension(f.Extension).alter(f.OID, alteredFunction{f.Volatility, f.Config})
}

// readAlteredFunctions completes the extensions that have changed.
func (l *loader) readAlteredFunctions() error {
	if len(l.extensions) == 0 {
		return nil
	}
	const members = "pg_depend ON refclassid = 3079 AND refobjid = relation AND classid = 1255 CROSS JOIN pg_proc ON oid = objid"
	return l.changed("refobjid, oid, provolatile, proconfig", members, func(v []types.Value) error {
		if oid := types.OID(oidOf(v[1])); builtin.FunctionByOID(oid) != nil {
			l.extensions[oidOf(v[0])].alter(oid, alteredFunction{charOf(v[2]), textsOf(v[3])})
		}
		return nil
	})
}
