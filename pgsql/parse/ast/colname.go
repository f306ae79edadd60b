package ast

// ColumnName is the name of an output column without a label (FigureColname).
func ColumnName(e Expr) string { return ColumnNameWith(e, nil) }

// ColumnNameWith is ColumnName for an expression whose scalar sub-queries have been analyzed. columns has the name of each one's column.
func ColumnNameWith(e Expr, columns map[*SubLink]string) string {
	name, _ := figureName(e, columns)
	if name == "" {
		return "?column?"
	}
	return name
}

// figureName returns the name and its strength: 2 for a name, 1 for a type's.
func figureName(e Expr, columns map[*SubLink]string) (string, int) {
	switch e := e.(type) {
	case *ColumnRef:
		if len(e.Names) > 0 { // of t.* that is t
			return e.Names[len(e.Names)-1], 2
		}
	case *IndirectionExpr:
		for i := len(e.Steps) - 1; i >= 0; i-- {
			if e.Steps[i].Kind == FieldStep {
				return e.Steps[i].Name, 2
			}
		}
		return figureName(e.X, columns)
	case *FuncCall:
		return e.Name[len(e.Name)-1], 2
	case *NullIfExpr:
		return "nullif", 2
	case *TypeCast:
		if name, strength := figureName(e.X, columns); strength > 1 {
			return name, strength
		}
		if e.Type != nil {
			return e.Type.Names[len(e.Type.Names)-1], 1
		}
	case *CollateExpr:
		return figureName(e.X, columns)
	case *GroupingFunc:
		return "grouping", 2
	case *SubLink:
		return subLinkName(e, columns)
	case *CaseExpr:
		if e.Else != nil {
			if name, strength := figureName(e.Else, columns); strength > 1 {
				return name, strength
			}
		}
		return "case", 1
	case *ArrayExpr:
		return "array", 2
	case *RowExpr:
		return "row", 2
	case *CoalesceExpr:
		return "coalesce", 2
	case *XMLSerialize:
		return "xmlserialize", 2
	case *XMLExpr:
		if e.Op != XMLIsDocument {
			return [...]string{"xmlconcat", "xmlelement", "xmlforest", "xmlparse", "xmlpi", "xmlroot"}[e.Op], 2
		}
	case *MinMaxExpr:
		if e.Least {
			return "least", 2
		}
		return "greatest", 2
	case *SQLValueFunction:
		return [...]string{
			"current_date", "current_time", "current_timestamp", "localtime", "localtimestamp", "current_role",
			"current_user", "user", "session_user", "current_catalog", "current_schema",
		}[e.Kind], 2
	}
	return "", 0
}

func subLinkName(e *SubLink, columns map[*SubLink]string) (string, int) {
	switch e.Kind {
	case ExistsSubLink:
		return "exists", 2
	case ArraySubLink:
		return "array", 2
	case ExprSubLink:
		return columns[e], 2
	}
	return "", 0
}
