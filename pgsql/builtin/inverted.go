package builtin

import (
	"bytes"
	"maps"
	"slices"

	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/types"
)

// PostingsMax is how many postings a search reads; with more it reads the table. They fit one value.
const PostingsMax = 100_000

// InvertedOperators are those that an inverted index over a type serves.
func InvertedOperators(oid types.OID) []string {
	if class := invertedClass(nil, oid); class != nil {
		return class.Operators
	}
	return nil
}

// Inverted is how an extension has the values of a type in GIN and GiST indexes.
type Inverted struct {
	Type types.OID
	// OpClasses are the operator classes whose columns are indexed so, also those of other types of text. Without any, all columns
	// of the type are.
	OpClasses []string
	// Class returns the class for the functions of an Env. That is nil where only the operators are wanted.
	Class func(*Env) *inverted.Class
}

// InvertedAs returns the type as which an inverted index has a column of an operator class and a type, or 0 if it has it not.
func InvertedAs(opClass string, oid types.OID) types.OID {
	for _, own := range addedInverted {
		if slices.Contains(own.OpClasses, opClass) && oid != types.BpcharOID { // the blanks of a char(n) are not stored
			return own.Type
		} else if own.Type == oid && own.OpClasses == nil {
			return oid
		}
	}
	if inverted.ClassOf(oid) != nil {
		return oid
	}
	return 0
}

func invertedClass(e *Env, oid types.OID) *inverted.Class {
	for _, own := range addedInverted {
		if own.Type == oid {
			return own.Class(e)
		}
	}
	return inverted.ClassOf(oid)
}

// registerInverted registers what writes inverted indexes (pgsql/ddl).
func registerInverted(r *registry) {
	r.aggregates = append(r.aggregates, aggregateEntry{name: "inverted_postings", make: func() Aggregate { return &postings{rows: map[string][]int64{}} }})
	r.support("inverted_union", true, func(e *Env, a []types.Value) (types.Value, error) {
		var rows inverted.Bitmap
		rows.AddPosting(a[0].Bytes)
		rows.AddPosting(a[1].Bytes)
		e.scratch = rows.AppendPosting(e.buffer())
		return types.BlobValue(e.scratch), nil
	})
	r.support("inverted_without", true, func(_ *Env, a []types.Value) (types.Value, error) {
		var rows inverted.Bitmap
		rows.AddPosting(a[0].Bytes)
		rows.Remove(a[1].Int64())
		return types.BlobValue(rows.AppendPosting([]byte{})), nil
	})
}

func storedKey(column types.Value, key string) []byte {
	return append([]byte{byte(1 + column.Int64())}, inverted.Cut(key)...)
}

// invertedQuery takes a search, which is five values: the number of the index's column, its type, the operator, and the type and
// the value of the other operand.
func invertedQuery(e *Env, search []types.Value) (inverted.Query, error) {
	if search[4].IsNull() {
		return inverted.AtLeast(1), nil
	}
	q, err := invertedClass(e, types.OID(search[1].Int64())).Query(string(search[2].Bytes), types.OID(search[3].Int64()), search[4], e.meter)
	if len(q.Spans(nil)) > PostingsMax {
		q = inverted.Query{}
	}
	return q, err
}

// postings takes a rowid, and then the number, the type and the value of each column. It gives a
// list of keys with their blocks and postings.
type postings struct {
	rows map[string][]int64
	size int
}

func (p *postings) Step(e *Env, a []types.Value) error {
	for column := range slices.Chunk(a[1:], 3) {
		if column[2].IsNull() {
			continue
		}
		keys, err := invertedClass(e, types.OID(column[1].Int64())).Keys(column[2], e.meter)
		if err != nil {
			return err
		}
		if err := e.meter.Extend(p.size, 8*len(keys)); err != nil {
			return err
		}
		p.size += 8 * len(keys)
		for _, key := range keys {
			key = string(storedKey(column[0], key))
			p.rows[key] = append(p.rows[key], a[0].Int64())
		}
	}
	return nil
}

func (p *postings) Result(e *Env) (types.Value, error) {
	var list rowList
	for _, key := range slices.Sorted(maps.Keys(p.rows)) {
		for rest := p.rows[key]; len(rest) > 0; {
			var rows inverted.Bitmap
			block := rest[0] >> inverted.BlockBits
			for ; len(rest) > 0 && rest[0]>>inverted.BlockBits == block; rest = rest[1:] {
				rows.Add(rest[0])
			}
			e.scratch = rows.AppendPosting(e.buffer())
			if err := list.Step(e, []types.Value{types.BlobValue([]byte(key)), types.IntValue(block), types.BlobValue(e.scratch)}); err != nil {
				return types.Value{}, err
			}
		}
	}
	return list.Result(e)
}

// InvertedSearch is a condition that a column of an inverted index serves: the column, an operator, and a value.
type InvertedSearch struct {
	Column        int
	Type, Operand types.OID // as which the index has the column, and that of the value
	Operator      string
	// Any tells that the value is an array of such values, of which one suffices.
	Any bool
}

// Query returns what the condition asks of the index.
func (s *InvertedSearch) Query(e *Env, value types.Value) (inverted.Query, error) {
	search := []types.Value{types.IntValue(int64(s.Column)), types.IntValue(int64(s.Type)), types.TextValue(s.Operator), types.IntValue(int64(s.Operand)), value}
	if !s.Any || value.IsNull() {
		return invertedQuery(e, search)
	}
	var parts []inverted.Query
	elements := types.ReadArray(value.Bytes)
	for spans := 0; elements.Next(); {
		search[4] = elements.Elem
		q, err := invertedQuery(e, search)
		if spans += 1 + len(q.Spans(nil)); err != nil || spans > PostingsMax {
			return inverted.Query{}, err
		}
		parts = append(parts, q)
	}
	return inverted.Or(parts...), elements.Err()
}

// Orders tells whether the operator is a distance by which the index can order rows.
func (s *InvertedSearch) Orders() bool {
	class := invertedClass(nil, s.Type)
	return class != nil && slices.Contains(class.Distances, s.Operator)
}

// Rings is inverted.Class.Rings for such an operator.
func (s *InvertedSearch) Rings(e *Env, value types.Value) ([]inverted.Ring, error) {
	if value.IsNull() {
		return nil, nil
	}
	return invertedClass(e, s.Type).Rings(s.Operand, value)
}

// Candidates returns the rows that may meet a query, in a table whose last rowid is given. read gives take the postings
// of the index from one key to another, until take has enough.
func (s *InvertedSearch) Candidates(e *Env, q inverted.Query, last int64, read func(from, to []byte, take func(inverted.Posting) bool)) (found inverted.Candidates, err error) {
	column := types.IntValue(int64(s.Column))
	var unfilled types.Value // the rowid from which on the index is not filled yet
	read([]byte{0}, []byte{0}, func(p inverted.Posting) bool {
		unfilled = types.IntValue(p.Block)
		return true
	})
	var list []inverted.Posting
	for n, span := range q.Spans(nil) {
		read(storedKey(column, span.From), storedKey(column, span.To), func(p inverted.Posting) bool {
			list = append(list, inverted.Posting{Span: n, Block: p.Block, Rows: slices.Clone(p.Rows)})
			return len(list) < PostingsMax
		})
		if len(list) >= PostingsMax {
			return inverted.Everything(), nil
		}
	}
	const scanShare = 2
	if found, err = q.Match(list, last, scanShare, e.meter); found.From.IsNull() || !unfilled.IsNull() && unfilled.Int64() < found.From.Int64() {
		found.From = unfilled
	}
	return found, err
}

// AppendTerms appends the keys under which an inverted index has a value of the column with a number, which it has as some type.
func AppendTerms(terms [][]byte, e *Env, column int, as types.OID, value types.Value) ([][]byte, error) {
	keys, err := invertedClass(e, as).Keys(value, e.meter)
	for _, key := range keys {
		terms = append(terms, storedKey(types.IntValue(int64(column)), key))
	}
	return terms, err
}

// TermsOfColumn returns those of some results of AppendTerms that belong to one column, as a query names them.
func TermsOfColumn(terms [][]byte, column int) (own []string) {
	prefix := storedKey(types.IntValue(int64(column)), "")
	for _, term := range terms {
		if rest, is := bytes.CutPrefix(term, prefix); is {
			own = append(own, string(rest))
		}
	}
	return own
}
