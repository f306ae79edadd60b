package ast

import "slices"

// CreateAggregateStmt is CREATE AGGREGATE. In the old form the type of its argument is the option basetype.
type CreateAggregateStmt struct {
	Aggregate        ObjectWithArgs
	Replace, OldForm bool
	Options          []DefElem
}

// CreateOperatorStmt is CREATE OPERATOR. Its name is the last of Name.
type CreateOperatorStmt struct {
	Name    []string
	Options []DefElem
}

// AlterOperatorStmt is ALTER OPERATOR … SET (…).
type AlterOperatorStmt struct {
	Operator ObjectWithArgs
	Options  []DefElem
}

// CreateCastStmt is CREATE CAST. Method and Context are as pg_cast has them.
type CreateCastStmt struct {
	Source, Target  *TypeName
	Function        *ObjectWithArgs
	Method, Context byte
}

// CreateAmStmt is CREATE ACCESS METHOD.
type CreateAmStmt struct {
	Name    string
	Index   bool // else it is for tables
	Handler []string
}

// CreateConversionStmt is CREATE CONVERSION.
type CreateConversionStmt struct {
	Name, Function []string
	From, To       string
	Default        bool
}

// SecurityLabelStmt is SECURITY LABEL. Provider is "" where it names none.
type SecurityLabelStmt struct{ Provider string }

// CreateStatsStmt is CREATE STATISTICS.
type CreateStatsStmt struct {
	Name        []string
	IfNotExists bool
	Kinds       []string
	Keys        []IndexElem
	From        []TableExpr
}

// AlterStatsStmt is ALTER STATISTICS … SET STATISTICS.
type AlterStatsStmt struct {
	Name      []string
	MissingOk bool
	Target    int
}

func (*CreateAggregateStmt) stmt() {}
func (*CreateOperatorStmt) stmt()  {}
func (*AlterOperatorStmt) stmt()   {}
func (*CreateCastStmt) stmt()      {}
func (*CreateStatsStmt) stmt()     {}
func (*AlterStatsStmt) stmt()      {}

// WithBounds returns a statement with other expressions in the place of those of its partition bounds.
func WithBounds(s Stmt, replace func(Expr) Expr) Stmt {
	bound := func(b *PartitionBound) *PartitionBound {
		if b == nil {
			return nil
		}
		b = new(*b)
		for _, list := range [...]*[]Expr{&b.In, &b.From, &b.To} {
			*list = slices.Clone(*list)
			for i, e := range *list {
				(*list)[i] = replace(e)
			}
		}
		return b
	}
	switch s := s.(type) {
	case *CreateStmt:
		s = new(*s)
		s.Bound = bound(s.Bound)
		return s
	case *AlterTableStmt:
		s = new(*s)
		s.Cmds = slices.Clone(s.Cmds)
		for i := range s.Cmds {
			s.Cmds[i].Bound = bound(s.Cmds[i].Bound)
		}
		return s
	}
	return s
}

// RuleStmt is CREATE RULE. Event is as pg_rewrite has it.
type RuleStmt struct {
	Name             string
	Rel              *RangeVar
	Event            byte
	Where            Expr
	Replace, Instead bool
	Actions          []Stmt
}

func (*RuleStmt) stmt()             {}
func (*CreateConversionStmt) stmt() {}
func (*SecurityLabelStmt) stmt()    {}
func (*CreateAmStmt) stmt()         {}
