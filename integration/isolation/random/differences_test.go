package random

import (
	"regexp"
	"slices"
)

// differences are where Polyreme is known to answer otherwise than PostgreSQL. A schedule is not drawn if each
// pattern of an entry matches another of its transactions, whose statements are joined by semicolons. To mend a
// difference, delete its entry first.
var differences = [][]*regexp.Regexp{
	// A MERGE that has waited for a row which is deleted then matches a new row with the same key. PostgreSQL matches
	// none, and its INSERT gives 23505.
	patterns(`(DELETE|SET id).*; .*(INSERT|MERGE)`, `MERGE`),
	// At REPEATABLE READ, who has taken a key that others have freed since the snapshot gets 40001 when it searches
	// that table afterwards. PostgreSQL shows both rows with the key.
	patterns(`REPEATABLE READ.*(INSERT INTO (ctr|uniq|tag|line|stock|t VALUES \([123],)|DELETE FROM (parent|stock)|MERGE|SET (id|name) =).*; .*(SELECT|TABLE|UPDATE|DELETE)`, `DELETE|SET (id|name|pos|live|part) =`),
	// At REPEATABLE READ a table that was rewritten or truncated since the snapshot keeps its rows, and PostgreSQL shows
	// it as empty. A write gives 40001 where a column has gone, and so does DDL on a table that others have altered.
	patterns(`REPEATABLE READ`, `TRUNCATE|ALTER n TYPE|DROP n|RENAME TO`),
	patterns(`REPEATABLE READ.*(ALTER|CREATE|DROP|TRUNCATE|COMMENT)`, `ALTER|CREATE|DROP`),
	// Who has waited for a name that is taken then is told that it exists (42P07). PostgreSQL reports a duplicate key in
	// its catalog (23505).
	patterns(`CREATE VIEW v`, `CREATE VIEW v`),
	patterns(`CREATE TABLE copy`, `CREATE TABLE copy`),
	// A write to a partition does not lock the parent, which PostgreSQL does the first time in a session.
	patterns(`DETACH`, `UPDATE t1`),
	// ALTER TABLE and CREATE UNIQUE INDEX as the first statement at REPEATABLE READ take the snapshot after their
	// wait, and not before, so that they test all committed rows.
	patterns(`REPEATABLE READ; (ALTER|CREATE UNIQUE)`),
	// PostgreSQL takes an UPDATE after FOR UPDATE for a change of the key, and gives 40001 to whom that concerns.
	patterns(`FOR UPDATE.*UPDATE (ctr|parent)`, `REPEATABLE READ.*(KEY SHARE|INSERT INTO (child|pet))`),
	// PostgreSQL 15 refuses NOWAIT where another waits for the table, even if this transaction is what it waits for.
	patterns(`BEGIN[^;]*;.*;.*MODE NOWAIT`),
}

func patterns(texts ...string) (all []*regexp.Regexp) {
	for _, text := range texts {
		all = append(all, regexp.MustCompile(text))
	}
	return all
}

func knownToDiffer(transactions []string) bool {
	return slices.ContainsFunc(differences, func(all []*regexp.Regexp) bool { return matchEach(all, transactions) })
}

// matchEach tells whether each pattern matches a transaction of its own.
func matchEach(all []*regexp.Regexp, transactions []string) bool {
	for i := 0; len(all) > 0 && i < len(transactions); i++ {
		if all[0].MatchString(transactions[i]) && matchEach(all[1:], slices.Delete(slices.Clone(transactions), i, i+1)) {
			return true
		}
	}
	return len(all) == 0
}
