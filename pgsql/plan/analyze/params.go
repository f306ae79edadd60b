package analyze

import (
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Param is what is known of $n.
type Param struct {
	oid  types.OID
	uses []*tree.Param
}

// declareParams gives the first parameters their types; that of 0 is to be inferred.
func (b *Analyzer) declareParams(declared []types.OID) {
	for _, oid := range declared {
		if oid == types.UnknownOID {
			oid = 0
		}
		b.Params = append(b.Params, &Param{oid: oid})
	}
	b.names.Common.Params = len(b.Params)
}

// paramRef is $n: its type is declared, or unknown until its first use fixes it.
func (b *Analyzer) paramRef(n, pos int) tree.Expr {
	if n < 1 || n > paramsMax {
		b.failf(pos, pgerr.UndefinedParameter, "there is no parameter $%d", n)
	}
	for len(b.Params) < n {
		b.Params = append(b.Params, &Param{})
	}
	b.names.Common.Params = len(b.Params)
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
func (b *Analyzer) fixParam(p *tree.Param, oid types.OID, _ int) tree.Expr {
	info := b.Params[p.Num-1]
	if info.oid != 0 && info.oid != oid {
		b.fail(p.Pos, pgerr.New(pgerr.AmbiguousParameter, "inconsistent types deduced for parameter $%d", p.Num).
			WithDetail("%s versus %s", b.names.TypeText(info.oid), b.names.TypeText(oid)))
	}
	b.names.CheckImplemented(oid, p.Pos)
	info.oid = oid
	for _, use := range info.uses {
		use.OID = oid
	}
	return p
}

// ParamTypes returns the types of all parameters, or raises 42P18.
func (b *Analyzer) ParamTypes() []types.OID {
	if len(b.Params) == 0 {
		return nil
	}
	oids := make([]types.OID, len(b.Params))
	for i, p := range b.Params {
		if p.oid == 0 {
			if len(p.uses) == 0 {
				// PostgreSQL: a parameter that is not used has type unknown only
				// where a later one is used; Describe then fails.
				b.fail(-1, pgerr.New(pgerr.IndeterminateDatatype, "could not determine data type of parameter $%d", i+1))
			}
			b.fail(p.uses[0].Pos, pgerr.New(pgerr.IndeterminateDatatype, "could not determine data type of parameter $%d", i+1))
		}
		oids[i] = p.oid
	}
	return oids
}
