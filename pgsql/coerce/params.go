package coerce

import (
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Coercer converts the expressions of a statement.
type Coercer struct {
	lookup.Names
	Params []*Param
	Stored bool // an expression that the catalog keeps, for sessions with other settings

	Literals []Literal // that have got a type, where Options.Spelled is set
}

// Param is what is known of $n.
type Param struct {
	oid  types.OID
	uses []*tree.Param
}

// DeclareParams gives the first parameters their types; that of 0 is to be inferred.
func (b *Coercer) DeclareParams(declared []types.OID) {
	for _, oid := range declared {
		if oid == types.UnknownOID {
			oid = 0
		}
		b.Params = append(b.Params, &Param{oid: oid})
	}
	b.Common.Params = len(b.Params)
}

// Param is $n: its type is declared, or unknown until its first use fixes it.
func (b *Coercer) Param(n, pos int) tree.Expr {
	if n < 1 || n > paramsMax {
		b.Failf(pos, pgerr.UndefinedParameter, "there is no parameter $%d", n)
	}
	for len(b.Params) < n {
		b.Params = append(b.Params, &Param{})
	}
	b.Common.Params = len(b.Params)
	info := b.Params[n-1]
	x := &tree.Param{Base: tree.Typed(info.oid, -1, pos), Num: n}
	if x.OID == 0 {
		x.OID = types.UnknownOID
	}
	info.uses = append(info.uses, x)
	return x
}

// paramsMax is the protocol's limit.
const paramsMax = 65535

// fixParam gives the parameter its type, which is known from its first use.
func (b *Coercer) fixParam(p *tree.Param, oid types.OID, _ int) tree.Expr {
	info := b.Params[p.Num-1]
	if info.oid != 0 && info.oid != oid {
		b.Fail(p.Pos, pgerr.New(pgerr.AmbiguousParameter, "inconsistent types deduced for parameter $%d", p.Num).
			WithDetail("%s versus %s", b.TypeText(info.oid), b.TypeText(oid)))
	}
	b.CheckImplemented(oid, p.Pos)
	info.oid = oid
	for _, use := range info.uses {
		use.OID = oid
	}
	return p
}

// ParamTypes returns the types of all parameters, or raises 42P18.
func (b *Coercer) ParamTypes() []types.OID {
	if len(b.Params) == 0 {
		return nil
	}
	oids := make([]types.OID, len(b.Params))
	for i, p := range b.Params {
		if p.oid == 0 {
			if len(p.uses) == 0 {
				// PostgreSQL: a parameter that is not used has type unknown only
				// where a later one is used; Describe then fails.
				b.Fail(-1, pgerr.New(pgerr.IndeterminateDatatype, "could not determine data type of parameter $%d", i+1))
			}
			b.Fail(p.uses[0].Pos, pgerr.New(pgerr.IndeterminateDatatype, "could not determine data type of parameter $%d", i+1))
		}
		oids[i] = p.oid
	}
	return oids
}
