package analyze

import (
	"cmp"

	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Param is what is known of $n.
type Param struct {
	oid    types.OID
	domain types.OID // that it was declared with
	// inferred is the domain that its first use has asked for. Clients are told that; the use itself tests the value.
	inferred types.OID
	uses     []*tree.Param
	inRow    bool // it is a field of ROW(…), and so text unless a use says otherwise
}

// declareParams gives the first parameters their types; that of 0 is to be inferred.
func (a *Analyzer) declareParams(declared []types.OID) {
	for _, oid := range declared {
		if oid == types.UnknownOID {
			oid = 0
		}
		p := &Param{oid: oid}
		if types.IsDeclared(oid) && a.names.Catalog.Domain(oid) != nil {
			p.oid, p.domain = a.names.Catalog.BaseType(oid), oid
		}
		a.Params = append(a.Params, p)
	}
	a.names.Common.Params = len(a.Params)
}

// paramRef is $n: its type is declared, or unknown until its first use fixes it.
func (a *Analyzer) paramRef(n, pos int) *tree.Param {
	if n < 1 || n > paramsMax {
		a.failf(pos, pgerr.UndefinedParameter, "there is no parameter $%d", n)
	}
	for len(a.Params) < n {
		a.Params = append(a.Params, &Param{})
	}
	a.names.Common.Params = len(a.Params)
	info := a.Params[n-1]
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
func (a *Analyzer) fixParam(p *tree.Param, oid types.OID, _ int) tree.Expr {
	info := a.Params[p.Num-1]
	if info.oid != 0 && info.oid != oid {
		a.fail(p.Pos, pgerr.New(pgerr.AmbiguousParameter, "inconsistent types deduced for parameter $%d", p.Num).
			WithDetail("%s versus %s", a.names.TypeText(info.oid), a.names.TypeText(oid)))
	}
	a.names.CheckImplemented(oid, p.Pos)
	info.oid = oid
	for _, use := range info.uses {
		use.OID = oid
	}
	return p
}

// ParamTypes returns the types of all parameters, or raises 42P18.
func (a *Analyzer) ParamTypes() []types.OID {
	if len(a.Params) == 0 {
		return nil
	}
	oids := make([]types.OID, len(a.Params))
	for i, p := range a.Params {
		if p.oid == 0 && p.inRow {
			a.ResolveUnknown(p.uses[0])
		}
		if p.oid == 0 {
			if len(p.uses) == 0 {
				// PostgreSQL: a parameter that is not used has type unknown only
				// where a later one is used; Describe then fails.
				a.fail(-1, pgerr.New(pgerr.IndeterminateDatatype, "could not determine data type of parameter $%d", i+1))
			}
			a.fail(p.uses[0].Pos, pgerr.New(pgerr.IndeterminateDatatype, "could not determine data type of parameter $%d", i+1))
		}
		oids[i] = p.oid
	}
	return oids
}

// inferDomain notes that x is about to become a value of a domain, or of none for 0. A parameter without a type gets that one.
func (a *Analyzer) inferDomain(x tree.Expr, domain types.OID) {
	if p, ok := x.(*tree.Param); ok && p.OID == types.UnknownOID && p.Num <= len(a.Params) {
		a.Params[p.Num-1].inferred = domain
	}
}

// ParamDomains returns the domain of each parameter, or 0. It returns nil where none has one.
func (a *Analyzer) ParamDomains() (domains []types.OID) {
	for i, p := range a.Params {
		if domain := cmp.Or(p.domain, p.inferred); domain != 0 {
			if domains == nil {
				domains = make([]types.OID, len(a.Params))
			}
			domains[i] = domain
		}
	}
	return domains
}
