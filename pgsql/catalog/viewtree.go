package catalog

import (
	"cmp"
	"fmt"
	"strings"
)

// viewTree is pg_rewrite.ev_action of a view as clients see it. Of PostgreSQL's tree of nodes it has what PostgREST
// and its kin read there: the column that each column of the view shows.
func viewTree(origins []ViewDependency) string {
	targets := ""
	for i, from := range origins {
		targets += fmt.Sprintf(" {TARGETENTRY :resno %d :resorigtbl %d :resorigcol %d :resjunk false}", i+1, from.Relation, from.Column)
	}
	if targets != "" {
		targets = "(" + strings.TrimSpace(targets) + ")"
	}
	return "({QUERY :commandType 1 :targetList " + cmp.Or(targets, "<>") + " :override 0})"
}
