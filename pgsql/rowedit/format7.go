package rowedit

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
)

// SQL returns SQLite's statement for the edit, which entries up to format 7 have in its place.
func (e *Edit) SQL() string {
	table := quoted(e.Table)
	var columns, values, assigned, found []string
	for i, column := range slices.Concat(e.Set, e.Where) {
		columns, values = append(columns, quoted(column)), append(values, "?"+strconv.Itoa(i+1))
		switch term := columns[i] + " = " + values[i]; {
		case i < len(e.Set):
			assigned = append(assigned, term)
		case len(found) < SearchedMax:
			found = append(found, term)
		default:
			found = append(found, "+"+term) // No index serves this term.
		}
	}
	if e.Action == Delete {
		return "DELETE FROM " + table + where(found)
	}
	next, changes := e.ruleSQL(columns[0])
	assigned[0] = columns[0] + " = " + next
	values[0], _ = e.ruleSQL("0")
	insert, row, set := "INSERT INTO "+table+" ("+strings.Join(columns, ", ")+") ", strings.Join(values, ", "), " SET "+strings.Join(assigned, ", ")
	switch {
	case e.Action == Update:
		return "UPDATE " + table + set + where(append(found, changes...))
	case e.Action == Put:
		return insert + "VALUES (" + row + ") ON CONFLICT DO UPDATE" + set + where(changes)
	case found != nil:
		return insert + "SELECT " + row + " WHERE NOT EXISTS (SELECT 1 FROM " + table + where(found) + ")"
	}
	return insert + "VALUES (" + row + ")"
}

// ruleSQL is Rule.Next for the expression of an old value.
func (e *Edit) ruleSQL(old string) (next string, changes []string) {
	switch e.Rule {
	case Count:
		return old + " + 1", []string{old + " < ?1"}
	case Copy:
		return "(SELECT " + quoted(e.Set[0]) + " FROM " + quoted(e.Table) + " WHERE rowid = ?1)", nil
	case Filenode:
		return fmt.Sprintf("(%s + ?1) %% %d", old, 1<<32), []string{old + " <> 0"}
	case IndexPages:
		return fmt.Sprintf("?1 + %s %% %d", old, IndexForms), nil
	case OIDs:
		next = fmt.Sprintf("?1 + iif(%[1]s < %[3]d AND %[1]s + ?1 > %[2]d, %[3]d, %[1]s)", old, types.DeclaredFrom, types.DeclaredEnd)
		return next, []string{fmt.Sprintf("%s <= %d", next, math.MaxUint32)}
	}
	return "?1", nil
}

func quoted(name string) string { return `"` + name + `"` }

func where(terms []string) string {
	if len(terms) == 0 {
		return ""
	}
	return " WHERE " + strings.Join(terms, " AND ")
}
