package builtin

import (
	"maps"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Querier is a Session that runs queries for functions which are given their texts.
type Querier interface {
	// Query runs one statement, which may not write.
	Query(sql string) (Result, error)
	// Fetch takes the next rows of a cursor.
	Fetch(cursor string, count int64) (Result, error)
	// DescribeCursor returns the fields of a cursor, and no rows.
	DescribeCursor(cursor string) (Result, error)
}

// Result is what a query gives.
type Result struct {
	Fields []types.RecordField
	Rows   [][]types.Value
}

// isOf tells whether the columns have these types.
func (r Result) isOf(oids ...types.OID) bool {
	return slices.EqualFunc(r.Fields, oids, func(f types.RecordField, oid types.OID) bool { return f.Type == oid })
}

// querying is a function that runs queries.
type querying func(e *Env, q Querier, a []types.Value) (types.Value, error)

// registerQuerying implements the functions that run queries.
func registerQuerying(r *registry) {
	scalars := map[string]querying{"tsquery_rewrite_query": rewriteByQuery}
	maps.Copy(scalars, xmlMappings())
	for key, run := range scalars { // in any order: each for itself
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			q, ok := e.Session.(Querier)
			if !ok {
				return types.Value{}, unsupportedFunction(key)
			}
			own := make([]types.Value, len(a)) // the query may call this function, too
			for i := range a {
				own[i] = a[i].Clone()
			}
			return run(e, q, own)
		})
	}
	r.set("ts_stat1", "$1", outColumns("ts_stat1"), lexemeCounts)
	r.set("ts_stat2", "$1,$2", outColumns("ts_stat2"), lexemeCounts)
	for _, key := range slices.AppendSeq([]string{"ts_stat1", "ts_stat2"}, maps.Keys(scalars)) { // in any order: each for itself
		r.byKey[key].session = true
		r.does(effect.Calls|effect.AsksSession, key)
	}
}

// rewriteByQuery is ts_rewrite with a query that gives what to replace, and by what.
func rewriteByQuery(e *Env, q Querier, a []types.Value) (types.Value, error) {
	v := a[0]
	if whole, err := e.query(v); err != nil || whole == nil {
		return v, err
	}
	result, err := q.Query(string(a[1].Bytes))
	if err != nil {
		return v, err
	} else if !result.isOf(types.TsqueryOID, types.TsqueryOID) {
		return v, pgerr.New(pgerr.InvalidParameterValue, "ts_rewrite query must return two tsquery columns")
	}
	for i := 0; i < len(result.Rows) && err == nil; i++ {
		if row := result.Rows[i]; !anyNull(row) {
			v, err = rewriteQuery(e, []types.Value{v, row[0], row[1]})
		}
	}
	return v, err
}

// lexemeCounts is ts_stat: for each word the documents that have it, and how often they do, perhaps with some weights only.
func lexemeCounts(e *Env, a []types.Value) (Rows, error) {
	q, ok := e.Session.(Querier)
	if !ok {
		return nil, unsupportedFunction("ts_stat")
	}
	var weights []int
	if len(a) > 1 {
		for _, letter := range a[1].Bytes {
			if w, ok := types.TSWeight(letter); ok {
				weights = append(weights, w)
			}
		}
	}
	result, err := q.Query(string(a[0].Bytes))
	if err != nil {
		return nil, err
	} else if !result.isOf(types.TsvectorOID) {
		return nil, pgerr.New(pgerr.InvalidParameterValue, "ts_stat query must return one tsvector column")
	}
	counts := map[string][2]int64{}
	for _, row := range result.Rows {
		for _, l := range types.ReadTSVector(row[0].Bytes) {
			n := max(len(l.At), 1)
			if weights != nil {
				n = len(slices.DeleteFunc(l.At, func(p types.TSPosition) bool { return !slices.Contains(weights, p.Weight()) }))
			}
			if had := counts[string(l.Text)]; n > 0 {
				counts[string(l.Text)] = [2]int64{had[0] + 1, had[1] + int64(n)}
			}
		}
	}
	rows := &tableRows{}
	for _, word := range slices.Backward(slices.Sorted(maps.Keys(counts))) {
		rows.rows = append(rows.rows, []types.Value{types.TextValue(word), types.IntValue(counts[word][0]), types.IntValue(counts[word][1])})
	}
	return rows, nil
}
