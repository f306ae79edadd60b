package builtin

import (
	"bytes"
	"strings"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerInputTests implements the functions that tell whether a value could be read, and those that take the names of types apart.
func registerInputTests(r *registry) {
	r.scalar("pg_input_is_valid", func(e *Env, a []types.Value) (types.Value, error) {
		refusal, err := e.tryInput(a[0], a[1])
		return types.BoolValue(refusal == nil), err
	})
	columns := []string{"message", "detail", "hint", "sql_error_code"}
	r.set("pg_input_error_info", "$1,$2", columns, func(e *Env, a []types.Value) (Rows, error) {
		refusal, err := e.tryInput(a[0], a[1])
		return refusalRow(refusal), err
	})
	r.supportSet(DomainErrorInfo, 4, columns, func(e *Env, a []types.Value) (Rows, error) {
		if a[0].IsNull() {
			return refusalRow(nil), nil
		}
		refusal, err := e.tryInput(a[0], a[1])
		if refusal == nil && !a[2].IsNull() {
			refusal = pgerr.New(string(a[2].Bytes), "%s", a[3].Bytes)
		}
		return refusalRow(refusal), err
	})
	r.typed("jsonb_populate_record_valid", "$1,$2,@1", func(e *Env, a []types.Value) (_ types.Value, err error) {
		if !a[1].IsNull() {
			_, err = populateRow(e, types.OID(a[2].Int64()), a[0], a[1].Bytes)
		}
		if types.IsBadInput(err) {
			return types.BoolValue(false), nil
		}
		return types.BoolValue(true), err
	})
	r.scalar("to_regtypemod", func(e *Env, a []types.Value) (types.Value, error) {
		oid, typmod, err := e.namedType(a[0])
		if err != nil || oid == 0 {
			return types.Value{}, err
		}
		return types.IntValue(int64(typmod)), nil
	})
	r.native("(WITH RECURSIVE b_(oid) AS (SELECT $1 UNION ALL SELECT t_.typbasetype FROM b_, pg_type AS t_ WHERE t_.oid = b_.oid AND t_.typbasetype <> 0) "+
		"SELECT t_.oid FROM b_, pg_type AS t_ WHERE t_.oid = b_.oid AND t_.typbasetype = 0)", "pg_basetype")
}

// DomainErrorInfo is pg_input_error_info for a domain. Its arguments are the text, the name of the base type, and the SQLSTATE and the
// message of the first test of the domain that the value fails, or NULLs.
const DomainErrorInfo = "domain_error_info"

// refusalRow is the result of pg_input_error_info. Without a refusal all its columns are NULL.
func refusalRow(refusal *pgerr.Error) Rows {
	row := make([]types.Value, 4)
	if refusal != nil {
		for i, text := range []string{refusal.Message, refusal.Detail, refusal.Hint, refusal.Code} {
			if text != "" {
				row[i] = types.TextValue(text)
			}
		}
	}
	return &singleRow{row}
}

type singleRow struct{ row []types.Value }

// Next implements Rows.
func (r *singleRow) Next() (row []types.Value, _ error) {
	row, r.row = r.row, nil
	return row, nil
}

// typeNameWork is what parsing a byte of a type's name is charged.
const typeNameWork = 64

// namedType returns the type and the modifier that a text names. The type is 0 where there is none.
func (e *Env) namedType(name types.Value) (_ types.OID, typmod int32, err error) {
	if err := e.meter.Charge(typeNameWork * len(name.Bytes)); err != nil {
		return 0, 0, err
	}
	written, err := parse.ParseTypeName(string(name.Bytes))
	if err != nil {
		return 0, 0, pgerr.From(err).At(0)
	}
	if names := strings.Join(written.Names, "."); len(written.Names) > 3 {
		return 0, 0, pgerr.New(pgerr.SyntaxError, "improper qualified name (too many dotted names): %s", names)
	} else if len(written.Names) == 3 && (e.Catalog == nil || written.Names[0] != e.Catalog.Database()) {
		return 0, 0, pgerr.New(pgerr.FeatureNotSupported, "cross-database references are not implemented: %s", names)
	}
	var mods []int64
	for _, mod := range written.Typmods {
		c, ok := mod.(*ast.Const)
		if !ok || c.Kind != ast.ConstInt4 {
			return 0, 0, pgerr.New(pgerr.SyntaxError, "type modifiers must be simple constants or identifiers")
		}
		mods = append(mods, c.Int)
	}
	oid, ok, err := e.lookup(types.RegtypeOID, strings.TrimSpace(string(name.Bytes)))
	if err != nil || !ok {
		return 0, 0, err
	} else if mods == nil {
		return types.OID(oid), -1, nil
	}
	of := types.OID(oid)
	if written.ArrayBounds != nil {
		of = types.ElemOf(of)
	}
	typmod, err = types.MakeTypmod(of, mods)
	return types.OID(oid), typmod, err
}

// tryInput reads a text as a value of a named type. refusal says why the text is none, and err why it cannot be tried.
func (e *Env) tryInput(text, typeName types.Value) (refusal *pgerr.Error, err error) {
	oid, typmod, err := e.namedType(typeName)
	switch {
	case err != nil:
		return nil, err
	case oid == 0:
		return nil, types.UndefinedName(types.RegtypeOID, givenName(typeName))
	case types.IsDomain(oid) || types.IsDomainArray(oid):
		return nil, pgerr.Unsupported("testing input for the domain %s is not supported here", e.typeName(oid, -1)).
			WithHint("Write the name of the domain as a constant, in a query.")
	case oid == types.RegtypeOID: // as in PostgreSQL, a name that cannot be parsed is an error
		if _, _, err := e.namedType(text); err != nil && pgerr.Code(err) != pgerr.InvalidSchemaName && len(bytes.Trim(text.Bytes, "-0123456789")) > 0 {
			return nil, err
		}
	}
	if e.Types.RegIn == nil {
		e.SetTypes(e.Types)
	}
	if _, err = types.ParseText(oid, typmod, text.Bytes, &e.Types); types.IsBadInput(err) {
		return pgerr.From(err), nil
	}
	return nil, err
}
