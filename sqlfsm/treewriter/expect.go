package treewriter

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The rows of a raftlog.Search
//
// Their digest is a sum, so it does not depend on the index by which they are found.

// term is a raftlog.Comparison whose values are sorted, distinct and not NULL.
type term struct {
	raftlog.Comparison
	order storage.Key
	// slot is that of its field among those that are read.
	slot int
}

func newTerm(c raftlog.Comparison, slot int) (t term, err error) {
	order := []storage.Key{{Collation: c.Collation}}
	err = findComparisons(order)
	t = term{c, order[0], slot}
	t.Values = slices.DeleteFunc(t.Values, types.Value.IsNull)
	slices.SortFunc(t.Values, t.compare)
	t.Values = slices.CompactFunc(t.Values, func(a, b types.Value) bool { return t.compare(a, b) == 0 })
	return t, err
}

func (t *term) compare(a, b types.Value) int { return t.order.Order(&a, &b) }

func (t *term) holds(v types.Value) bool {
	less, equal := slices.BinarySearchFunc(t.Values, v, t.compare)
	greater := len(t.Values) - less
	if equal {
		greater--
	}
	has := func(sign string) bool { return strings.Contains(t.Operator, sign) }
	return !v.IsNull() && (equal && has("=") || greater > 0 && has("<") || less > 0 && has(">"))
}

// path is some ranges of a tree that have all rows of a search. Of two paths the one with the higher rank has fewer others.
type path struct {
	tree   *storage.Tree
	ranges []raftlog.Range
	rank   int
}

// pathThrough returns the one through a tree whose keys are some fields.
func pathThrough(ix *sqlite.DeclaredIndex, fields []string, order []storage.Key, terms []term) path {
	p, prefix := path{tree: &ix.Tree}, []types.Value(nil)
	with := func(v types.Value) []types.Value { return append(slices.Clip(prefix), v) }
	for i, field := range fields {
		find := func(sign string) []types.Value {
			at := slices.IndexFunc(terms, func(t term) bool {
				return t.Field == field && t.Collation == order[i].Collation && strings.HasPrefix(t.Operator, sign)
			})
			if at < 0 {
				return nil
			}
			return terms[at].Values
		}
		equal, lower, upper := find("="), find(">"), find("<")
		if len(equal) == 1 {
			prefix, p.rank = with(equal[0]), p.rank+3
			continue
		}
		for _, v := range equal {
			p.ranges = append(p.ranges, raftlog.Range{From: with(v), To: with(v)})
		}
		if p.ranges != nil {
			p.rank += 2
			return p
		}
		r := raftlog.Range{From: prefix, To: prefix}
		if len(lower) > 0 {
			r.From, p.rank = with(lower[0]), p.rank+1
		}
		if len(upper) > 0 {
			r.To, p.rank = with(upper[len(upper)-1]), p.rank+1
		}
		if order[i].Desc {
			r.From, r.To = r.To, r.From
		}
		p.ranges = []raftlog.Range{r}
		return p
	}
	if p.ranges = []raftlog.Range{{From: prefix, To: prefix}}; ix.Unique {
		p.rank = math.MaxInt
	}
	return p
}

// bestPath chooses among the rowid and the indexes that have all rows.
func bestPath(table *sqlite.DeclaredTable, terms []term) (path, error) {
	ofIntegers := slices.DeleteFunc(slices.Clone(terms), func(t term) bool {
		return slices.ContainsFunc(t.Values, func(v types.Value) bool { return v.Kind != types.Int })
	})
	best := pathThrough(&sqlite.DeclaredIndex{Tree: table.Tree, Unique: true}, table.Columns[table.RowID:][:1], make([]storage.Key, 1), ofIntegers)
	for i := range table.Indexes {
		ix := &table.Indexes[i]
		fields := make([]string, len(ix.Columns))
		for n, column := range ix.Columns {
			if column >= 0 {
				fields[n] = table.Columns[column]
			}
		}
		if p := pathThrough(ix, fields, ix.Keys, terms); p.rank > best.rank && !ix.Partial {
			best = p
		}
	}
	return best, findComparisons(best.tree.Keys)
}

func digestRows(conn *sqlite.Conn, trees storage.Snapshot, params []types.Value) ([]byte, error) {
	search, ok := raftlog.ParseSearch(params)
	table, err := conn.DeclaredTable(search.Table)
	if !ok || table == nil || table.RowID < 0 {
		return nil, cmp.Or(err, error(errMalformed))
	}
	sum, read := rowSum{fields: len(search.Fields), meter: conn.Meter()}, search.Fields
	for _, c := range search.Terms {
		if !slices.Contains(read, c.Field) {
			read = append(read, c.Field)
		}
		t, err := newTerm(c, slices.Index(read, c.Field))
		if err != nil || len(t.Values) == 0 {
			return sum.digest(), err
		}
		sum.terms = append(sum.terms, t)
	}
	path, err := bestPath(table, sum.terms)
	if err != nil {
		return nil, err
	}
	if sum.rows, err = storage.OpenRows(trees, &table.Tree, storage.Named(read...), len(read)); err != nil {
		return nil, err
	}
	entries, err := trees.Open(path.tree, storage.Fetching)
	for i := 0; err == nil && i < len(path.ranges); i++ {
		err = eachIn(entries, path.ranges[i], func() (bool, error) { return true, sum.add(entries.RowID()) })
	}
	return sum.digest(), err
}

// rowSum adds up the hashes of the first fields of the rows that meet some terms.
type rowSum struct {
	rows    *storage.Rows
	fields  int
	terms   []term
	meter   *types.Meter
	encoded []byte
	sum     [2]uint64
}

func (s *rowSum) add(rowid int64) error {
	const rowWork = 200
	row, err := s.rows.Fetch(rowid)
	if err != nil {
		return err
	}
	if row != nil && !slices.ContainsFunc(s.terms, func(t term) bool { return !t.holds(row[t.slot]) }) {
		s.encoded = raftlog.AppendValues(s.encoded[:0], row[:s.fields])
		hash := sha256.Sum256(s.encoded)
		s.sum[0] += binary.LittleEndian.Uint64(hash[:])
		s.sum[1] += binary.LittleEndian.Uint64(hash[8:])
	}
	return s.meter.Charge(rowWork)
}

func (s *rowSum) digest() []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, s.sum[0]), s.sum[1])
}
