package random

import (
	"regexp"
	"slices"
)

// differences are where Polyreme is known to answer otherwise than PostgreSQL. A schedule is not drawn if each
// pattern of an entry matches another of its transactions, whose statements are joined by semicolons. To mend a
// difference, delete its entry first.
var differences = [][]*regexp.Regexp{
	// A write that names its row by a key, and has waited for one that was deleted, takes a new row with the same key
	// for that one; PostgreSQL finds none.
	patterns(`(DELETE|SET id).*; .*(INSERT|MERGE)`),
	// At REPEATABLE READ, ON CONFLICT gives 40001 where the row that has the key in the snapshot has lost it since.
	// PostgreSQL inserts. A plain INSERT gives 23505 there.
	patterns(`REPEATABLE READ.*INSERT INTO (ctr|uniq|tag|line|t VALUES \([123],)`, `DELETE|SET (id|name|pos|live|part) =`),
	// At REPEATABLE READ a transaction keeps the schema of its snapshot, and gives 40001 where that does not do.
	// PostgreSQL shows the old snapshot in the new schema, and so a table that was rewritten or truncated as empty.
	patterns(`REPEATABLE READ`, `ALTER|CREATE|DROP|TRUNCATE`),
	// A statement locks all partitions of the table that it names, and PostgreSQL only those that it needs.
	patterns(`TRUNCATE t1`, `INSERT INTO t VALUES \(\d+, 2,`),
	// A write to a partition does not lock the parent, which PostgreSQL does the first time in a session.
	patterns(`DETACH`, `UPDATE t1`),
	// DDL that is the first statement at REPEATABLE READ takes the snapshot after its wait, and not before.
	patterns(`REPEATABLE READ; (ALTER|CREATE|DROP|TRUNCATE|COMMENT)`),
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
