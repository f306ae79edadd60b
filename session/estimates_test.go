package session_test

import (
	"encoding/json"
	"testing"

	"polyreme/internal/sqltest"
)

const plannedSchema = `
	CREATE TABLE team AS SELECT i AS id, 'team' || i AS name FROM generate_series(0, 199) i;
	CREATE TABLE label AS SELECT i AS id, i / 10 AS kind FROM generate_series(0, 100) i;
	CREATE TABLE ticket AS SELECT i AS id, CASE WHEN i % 2 = 0 THEN 0 ELSE i % 200 END AS team, i % 101 AS label, md5(i::text) AS title,
		date '2000-01-01' + i * 7 % 3650 AS due, CASE WHEN i = 0 THEN 'none' ELSE i::text END AS number FROM generate_series(0, 19999) i;
	ALTER TABLE team ADD PRIMARY KEY (id); ALTER TABLE label ADD PRIMARY KEY (id); ALTER TABLE ticket ADD PRIMARY KEY (id);
	CREATE INDEX ON ticket (label); CREATE INDEX ON ticket (lower(title))`

// measuredPlan is a node of EXPLAIN ANALYZE.
type measuredPlan struct {
	Table     string  `json:"Relation Name"`
	Estimated float64 `json:"Plan Rows"`
	Rows      float64 `json:"Actual Rows"`
	Removed   float64 `json:"Rows Removed by Filter"`
	Loops     float64 `json:"Actual Loops"`
	Plans     []measuredPlan
}

// read counts the rows that it has taken from tables.
func (p measuredPlan) read() (rows float64) {
	if p.Table != "" {
		rows = (p.Rows + p.Removed) * p.Loops
	}
	for _, below := range p.Plans {
		rows += below.read()
	}
	return rows
}

func TestEstimatesAndJoinOrders(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, conn, plannedSchema)
	must(t, conn, "ANALYZE")
	measure := func(sql string) measuredPlan {
		var out []struct{ Plan measuredPlan }
		if text := sqltest.Run(conn, "EXPLAIN (ANALYZE, FORMAT JSON) "+sql); json.Unmarshal([]byte(text), &out) != nil {
			t.Fatalf("%s: %s", sql, text)
		}
		return out[0].Plan
	}

	for _, from := range []string{
		"ticket WHERE title LIKE '%0%'",
		"ticket WHERE extract(year FROM due) = 2003",
		"ticket WHERE team = ANY ('{0, 1}')",
		"team, label, ticket WHERE ticket.team = team.id AND ticket.label = label.id",
		"ticket a JOIN ticket b ON a.id = b.id + 0 AND a.title = b.title",
	} {
		if p := measure("SELECT * FROM " + from); p.Estimated > 2*p.Rows || p.Estimated < p.Rows/2 {
			t.Errorf("%s has %v rows, for an estimate of %v", from, p.Rows, p.Estimated)
		}
	}

	for _, c := range []struct {
		sql     string
		rows    float64
		readMax float64
	}{
		{"SELECT FROM ticket JOIN label l ON l.id = label WHERE lower(title) = md5('1') AND kind = 0 OR ticket.id = 10 AND kind = 1", 2, 200},
		{"SELECT ticket.* FROM ticket JOIN label l ON l.id = label WHERE kind = 9 ORDER BY label LIMIT 5", 5, 200},
		{"SELECT * FROM ticket WHERE id > 5 AND id > 19990", 9, 10},
		{"SELECT * FROM ticket WHERE team = 1 AND team = 3", 0, 0},
		{"SELECT * FROM ticket WHERE due = current_date AND due = current_date + 1", 0, 0},
		{"SELECT * FROM ticket WHERE due = date '2000-01-01' + 0 AND due < current_date", 6, 20000},
		{"SELECT * FROM ticket JOIN team ON team.id = team WHERE team IS NULL", 0, 0},
		{"SELECT id FROM team WHERE name = 'none' EXCEPT SELECT team FROM ticket", 0, 200},
		{"SELECT id FROM team WHERE name = 'team1' INTERSECT SELECT team FROM ticket", 1, 20200},
		{"SELECT * FROM ticket WHERE team = 1 ORDER BY lower(title), id LIMIT 1", 1, 2000},
		{"SELECT EXISTS (SELECT FROM ticket WHERE id = i AND number::int > 0) FROM generate_series(1, 60000) i", 60000, 60000},
	} {
		if p := measure(c.sql); p.Rows != c.rows || p.read() > c.readMax {
			t.Errorf("%s gives %v rows and reads %v, want %v and at most %v", c.sql, p.Rows, p.read(), c.rows, c.readMax)
		}
	}
}
