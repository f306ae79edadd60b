package catalog

import (
	"strings"

	"polyreme/pgsql/types"
)

// Aggregation is what an aggregate that a schema declares has beside its row of pg_proc.
// https://www.postgresql.org/docs/15/catalog-pg-aggregate.html
type Aggregation struct {
	Plain  Accumulator
	Moving Accumulator // for frames whose start moves; its Step is 0 where there is none

	// What only PostgreSQL's planner goes by. It is kept for dumps.
	Combine      uint32
	SortOperator uint32
}

// Accumulator is one way to compute an aggregate.
type Accumulator struct {
	State                types.OID
	Start                string // the text of the first state, if HasStart; else that is NULL
	HasStart             bool
	Step, Inverse, Final uint32 // functions, 0 for none
	FinalExtra           bool   // Final has a NULL for each argument, too
	FinalModify          byte   // 'r', 's', 'w'
	Space                int32
}

// Needs returns the types, functions and the operator that an aggregate, which may be nil, cannot be without.
func (a *Aggregation) Needs() (all []Named) {
	if a == nil {
		return nil
	}
	for _, oid := range [...]uint32{a.Plain.Step, a.Plain.Final, a.Combine, a.Moving.Step, a.Moving.Inverse, a.Moving.Final} {
		all = append(all, Named{PgProcOID, oid})
	}
	return append(all, Named{PgOperatorOID, a.SortOperator})
}

var pgAggregate = newTable("pg_aggregate", `aggfnoid* aggkind aggnumdirectargs aggtransfn aggfinalfn aggcombinefn aggserialfn aggdeserialfn
	aggmtransfn aggminvtransfn aggmfinalfn aggfinalextra aggmfinalextra aggfinalmodify aggmfinalmodify aggsortop
	aggtranstype aggtransspace aggmtranstype aggmtransspace agginitval aggminitval`)

func (w *rowWriter) aggregation(oid uint32, a *Aggregation) {
	if a == nil {
		return
	}
	start := func(of Accumulator) types.Value {
		if !of.HasStart {
			return null
		}
		return text(of.Start)
	}
	p, m := a.Plain, a.Moving
	w.add(pgAggregate, cells{
		"aggfnoid": number(oid), "aggkind": char('n'), "aggnumdirectargs": zero, "aggtransfn": number(p.Step), "aggfinalfn": number(p.Final),
		"aggcombinefn": number(a.Combine), "aggserialfn": zero, "aggdeserialfn": zero, "aggmtransfn": number(m.Step),
		"aggminvtransfn": number(m.Inverse), "aggmfinalfn": number(m.Final), "aggfinalextra": flag(p.FinalExtra), "aggmfinalextra": flag(m.FinalExtra),
		"aggfinalmodify": char(p.FinalModify), "aggmfinalmodify": char(m.FinalModify), "aggsortop": number(a.SortOperator),
		"aggtranstype": number(p.State), "aggtransspace": number(p.Space), "aggmtranstype": number(m.State), "aggmtransspace": number(m.Space),
		"agginitval": start(p), "aggminitval": start(m),
	})
	w.needs(PgProcOID, oid, a.Needs())
}

func (l *loader) readAggregations() error {
	if len(l.functions) == 0 {
		return nil
	}
	return l.changed(strings.Join(pgAggregate.columns, ", "), "pg_aggregate ON aggfnoid = relation AND aggfnoid >= 16384", func(v []types.Value) error {
		accumulator := func(step, final, extra, modify, state, start int) Accumulator {
			return Accumulator{
				Step: oidOf(v[step]), Final: oidOf(v[final]), FinalExtra: v[extra].Bool(), FinalModify: charOf(v[modify]),
				State: types.OID(oidOf(v[state])), Space: int32(v[state+1].Int64()), Start: stringOf(v[start]), HasStart: !v[start].IsNull(),
			}
		}
		a := &Aggregation{Plain: accumulator(3, 4, 11, 13, 16, 20), Moving: accumulator(8, 10, 12, 14, 18, 21), Combine: oidOf(v[5]), SortOperator: oidOf(v[15])}
		a.Moving.Inverse = oidOf(v[9])
		if f := l.functions[oidOf(v[0])]; f != nil {
			f.Aggregation = a
		}
		return nil
	})
}
