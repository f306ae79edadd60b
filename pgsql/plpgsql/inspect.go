package plpgsql

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/types"
)

// Inspector judges what a function may do, before it runs.
type Inspector interface {
	// Query returns the columns of a statement that it accepts, and otherwise nil.
	Query(s *Statement) []Field
	// Converts tells whether it accepts the assignment of one type to another.
	Converts(from, to types.OID) bool
}

// OnlyComputes tells whether the function does nothing but compute a value or raise an error, by what an inspector accepts. It is false
// wherever only a run could tell.
func (f *Function) OnlyComputes(by Inspector) bool {
	in := inspection{&call{Function: f, values: make([]value, len(f.variables))}, by}
	return !f.ReturnsSet && !f.givesRow() && in.statement(f.body)
}

// inspection goes through all branches of a body once. Its records get shapes, and no values.
type inspection struct {
	call *call
	by   Inspector
}

func (in inspection) statements(list []statement) bool {
	return !slices.ContainsFunc(list, func(s statement) bool { return !in.statement(s) })
}

func (in inspection) statement(s statement) bool {
	switch s := s.(type) {
	case *block:
		return in.block(s)
	case *assign:
		return in.assigns(in.fields(s.value), s.to)
	case *ifStatement:
		return in.branches(s.branches, s.other)
	case *caseStatement:
		return in.caseValue(s) && in.branches(s.branches, s.other)
	case *loop:
		return in.computes(s.while) && in.statements(s.body)
	case *forInteger:
		return in.computes(s.from, s.to, s.stepSize) && in.statements(s.body)
	case *forQuery:
		return s.cursor < 0 && in.assigns(in.fields(s.query.query), s.to...) && in.statements(s.body)
	case *forEach:
		return in.elements(s) && in.statements(s.body)
	case *exit:
		return in.computes(s.when)
	case *execute:
		return in.assigns(in.fields(s.statement), s.into...)
	case *perform:
		return in.computes(s.query)
	case *raise:
		return (s.again || s.level == "exception") && in.prints(s.args...) &&
			!slices.ContainsFunc(s.options, func(o raiseOption) bool { return !in.prints(o.value) })
	case *returnStatement:
		if s.variable >= 0 {
			return in.returns([]Field{{Type: in.call.variables[s.variable].typ}})
		}
		return s.value == nil || in.returns(in.fields(s.value))
	case *command:
		return s.last && in.returns(in.fields(s.query))
	case *null, *noCase:
		return true
	}
	return false
}

func (in inspection) block(b *block) bool {
	for _, number := range b.declared {
		v := in.call.variables[number]
		if v.cursor != nil || v.initial != nil && !in.assigns(in.fields(v.initial), target{variable: number}) {
			return false
		}
	}
	return in.statements(b.body) && !slices.ContainsFunc(b.handlers, func(h handler) bool { return !in.statements(h.body) })
}

func (in inspection) branches(list []branch, other []statement) bool {
	return !slices.ContainsFunc(list, func(b branch) bool { return !in.computes(b.condition) || !in.statements(b.body) }) && in.statements(other)
}

func (in inspection) caseValue(s *caseStatement) bool {
	if s.value == nil {
		return true
	}
	from := in.fields(s.value)
	return len(from) == 1 && in.assigns([]Field{{Name: "value", Type: from[0].Type}}, target{variable: s.variable})
}

func (in inspection) elements(s *forEach) bool {
	from := in.fields(s.array)
	if len(from) == 1 && s.slice == 0 {
		from[0].Type.OID = typeconv.ElemOf(from[0].Type.OID)
	}
	return in.assigns(from, s.to...)
}

// fields is Inspector.Query for an expression, and nil for nil.
func (in inspection) fields(e *expression) []Field {
	if e == nil {
		return nil
	}
	return in.by.Query(in.call.prepared(e).statement)
}

// computes passes over the expressions that are nil.
func (in inspection) computes(list ...*expression) bool {
	return !slices.ContainsFunc(list, func(e *expression) bool { return e != nil && in.fields(e) == nil })
}

// prints is computes for the parts of a message, which a handler may read.
func (in inspection) prints(list ...*expression) bool {
	return !slices.ContainsFunc(list, func(e *expression) bool {
		from := in.fields(e)
		return len(from) != 1 || !in.by.Converts(from[0].Type.OID, types.TextOID)
	})
}

func (in inspection) returns(from []Field) bool {
	return len(from) == 1 && in.by.Converts(from[0].Type.OID, in.call.fields()[0].Type.OID)
}

// assigns judges the assignment of some columns. A record has to get the same ones everywhere.
func (in inspection) assigns(from []Field, to ...target) bool {
	if from == nil || slices.ContainsFunc(to, func(t target) bool { return t.field != "" }) {
		return false
	} else if len(to) == 1 && in.call.variables[to[0].variable].record {
		record := &in.call.values[to[0].variable]
		record.shape, record.given = cmp.Or(record.shape, &shape{fields: from}), true
		return record.shape.is(from, 0) && !slices.ContainsFunc(from, func(f Field) bool { return types.IsRow(f.Type.OID) })
	}
	return slices.EqualFunc(from, to, func(f Field, t target) bool {
		oid := in.call.variables[t.variable].typ.OID
		if t.subscripts != nil {
			oid = typeconv.ElemOf(oid)
		}
		return in.computes(t.subscripts...) && in.by.Converts(f.Type.OID, oid)
	})
}
