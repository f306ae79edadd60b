package regress

import (
	"maps"
	"regexp"
	"strconv"
	"strings"
)

// A translation replaces PostgreSQL's OIDs and transaction ids in the statements of one recording by the node's. psql writes them into
// statements: \d asks for the OID of a table, and then for what belongs to it. They are others in each recording, so no answer of the
// node may depend on them.
type translation struct {
	script string
	oids   map[string]string
	xids   map[string]string
}

// noSuchOID stands for an object that the node has not shown. PostgreSQL's number could be that of any other object there.
const noSuchOID = "2000000000"

const oidType = 26

func newTranslation(script string) *translation {
	return &translation{script: script, oids: map[string]string{}, xids: map[string]string{}}
}

var (
	writtenOID = regexp.MustCompile(`\b\d{4,10}\b`)
	quotedOID  = regexp.MustCompile(`'(\d{5,10})'`)
	givesXID   = regexp.MustCompile(`(?i)^select (txid_current|pg_current_xact_id)\(\)( as \w+)?\s*$`)
	takesXID   = regexp.MustCompile(`_status\(|_if_assigned\(`)
)

// translate returns a statement with the node's numbers.
func (n *translation) translate(sql string) string {
	translated := writtenOID.ReplaceAllStringFunc(sql, func(number string) string {
		if ours := n.oids[number]; ours != "" && (isUserOID(number) || strings.Contains(sql, "pg_catalog.")) {
			return ours
		}
		return number
	})
	if takesXID.MatchString(sql) {
		translated = numbers.ReplaceAllStringFunc(sql, func(number string) string {
			if ours := n.xids[number]; ours != "" {
				return ours
			}
			return number
		})
	}
	if translated != sql && strings.Contains(n.script, sql) { // A constant of the script happens to be such a number.
		return sql
	}
	return translated
}

func isUserOID(number string) bool {
	oid, err := strconv.Atoi(number)
	return err == nil && oid >= firstUserOID
}

// unknownOID tells whether psql asks for an object that the node has not shown.
func (n *translation) unknownOID(sql string) bool {
	if !strings.Contains(sql, "pg_catalog.") {
		return false
	}
	for _, m := range quotedOID.FindAllStringSubmatch(sql, -1) {
		if ours := n.oids[m[1]]; ours == "" || ours == noSuchOID {
			return true
		}
	}
	return false
}

// learn notes which numbers of two answers stand for the same thing.
func (n *translation) learn(sql string, want, got Answer) {
	if givesXID.MatchString(sql) && want.Code == "" && got.Code == "" && len(got.Results) == 1 {
		n.xids[want.Results[0].Rows[0][0][1:]] = got.Results[0].Rows[0][0][1:]
	}
	for i, w := range want.Results {
		for r, row := range w.Rows {
			var other []string
			if i < len(got.Results) && len(got.Results[i].Rows) == len(w.Rows) {
				other = got.Results[i].Rows[r]
			}
			n.learnRow(w.Types, row, other)
		}
	}
}

// learnRow takes the OIDs of two rows for those of the same objects if all other values are equal.
func (n *translation) learnRow(types []uint32, row, other []string) {
	found, alike := map[string]string{}, len(row) == len(other)
	for c, v := range row {
		if c >= len(types) || types[c] != oidType {
			alike = alike && v == other[c]
			continue
		}
		theirs := strings.TrimPrefix(v, "=")
		if isUserOID(theirs) && n.oids[theirs] == "" {
			n.oids[theirs] = noSuchOID
		}
		if alike {
			found[theirs] = strings.TrimPrefix(other[c], "=")
		}
	}
	if alike {
		maps.Copy(n.oids, found)
	}
}
