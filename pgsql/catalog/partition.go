package catalog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// Strategies of partitioning (pg_partitioned_table.partstrat).
const (
	ByRange byte = 'r'
	ByList  byte = 'l'
	ByHash  byte = 'h'
)

// PartitionKey is a row of pg_partitioned_table.
// https://www.postgresql.org/docs/15/ddl-partitioning.html
type PartitionKey struct {
	Strategy byte
	Columns  []KeyColumn
	Default  uint32 // the default partition, 0 for none
}

// KeyColumn is a column or an expression of a PartitionKey.
type KeyColumn struct {
	Num       int16  // 0 for an expression
	Expr      string // PostgreSQL expression text
	OpClass   uint32
	Collation uint32
}

// StrategyName is "range", "list" or "hash".
func (k *PartitionKey) StrategyName() string {
	return map[byte]string{ByRange: "range", ByList: "list", ByHash: "hash"}[k.Strategy]
}

// Expressions is the text of all expressions of a key, which may be nil.
func (k *PartitionKey) Expressions() string {
	var exprs []string
	for i := 0; k != nil && i < len(k.Columns); i++ {
		if k.Columns[i].Num == 0 {
			exprs = append(exprs, k.Columns[i].Expr)
		}
	}
	return joinExprs(exprs)
}

// KeyTexts are the columns of a table's partition key as expressions, over its partitions as well.
func (r *Relation) KeyTexts() (texts []string) {
	for _, key := range r.Key.Columns {
		texts = append(texts, cmp.Or(key.Expr, columnNames(r, []int16{key.Num})))
	}
	return texts
}

// Bound says which keys a partition has. pg_class.relpartbound keeps it as JSON.
type Bound struct {
	Types              []types.OID   // of the key; types.HashedOID for a column that a user-defined operator class hashes
	Orders             []types.Order `json:",omitempty"` // of the key; nil where it has no texts that a collation orders
	Default            bool          `json:",omitempty"`
	Modulus, Remainder int           `json:",omitempty"`
	In, From, To       []Datum       `json:",omitempty"`
}

// Datum is a value of a Bound.
type Datum struct {
	Text     string      // PostgreSQL expression text, MINVALUE or MAXVALUE
	Infinite int         `json:",omitempty"` // -1 and 1 for these
	Value    types.Value `json:"-"`
}

// storedBound is a Bound with its values, as an array.
type storedBound struct {
	*Bound
	Values []byte
}

func (b *Bound) text() string {
	if b == nil {
		return ""
	}
	var values []types.Value
	for _, d := range slices.Concat(b.In, b.From, b.To) {
		values = append(values, d.Value)
	}
	all := types.NewArray(values)
	text, _ := json.Marshal(storedBound{b, all.Value().Bytes}) // it has nothing that could fail
	return string(text)
}

// parseBound is the inverse of text; it returns nil for all other texts.
func parseBound(text string) *Bound {
	b := storedBound{Bound: &Bound{}}
	if !strings.HasPrefix(text, "{") || json.Unmarshal([]byte(text), &b) != nil {
		return nil
	}
	values := types.ReadArray(b.Values)
	for _, list := range [...][]Datum{b.In, b.From, b.To} {
		for i := 0; i < len(list) && values.Next(); i++ {
			list[i].Value = values.Elem.Clone()
		}
	}
	return b.Bound
}

// TakesHashes tells whether user-defined operator classes hash some columns of the key.
func (b *Bound) TakesHashes() bool { return slices.Contains(b.Types, types.HashedOID) }

// Holds tells whether the partition may be for a key. The default one is for none. If it TakesHashes, it may be for any.
func (b *Bound) Holds(key []Datum) bool { return b.TakesHashes() || b.HoldsHashed(key) }

// HoldsHashed tells whether the partition is for a key that has the hashes of user-defined operator classes in it.
func (b *Bound) HoldsHashed(key []Datum) bool {
	switch {
	case b.Modulus > 0:
		return b.takesHash(b.hashOf(key))
	case b.From != nil:
		return b.Order(key, b.To) < 0 && b.Order(b.From, key) <= 0 && !slices.ContainsFunc(key, Datum.isNull)
	}
	return slices.ContainsFunc(b.In, func(d Datum) bool { return b.compareAt(0, d, key[0]) == 0 })
}

func (b *Bound) hashOf(key []Datum) (hash uint64) {
	for i, d := range key {
		hash = types.PartitionHash(hash, b.Types[i], b.OrderOf(i).Canonical(b.Types[i], d.Value))
	}
	return hash
}

func (b *Bound) takesHash(hash uint64) bool { return hash%uint64(b.Modulus) == uint64(b.Remainder) }

// Order compares two keys or ends of ranges. Where they differ its absolute value is the number of
// the column that decides, from 1.
func (b *Bound) Order(x, y []Datum) int {
	for i := range x {
		if order := b.compareAt(i, x[i], y[i]); order != 0 {
			return cmp.Compare(order, 0) * (i + 1)
		}
	}
	return 0
}

func (d Datum) isNull() bool { return d.Infinite == 0 && d.Value.IsNull() }

// OrderOf returns the order of the texts in column i of the key.
func (b *Bound) OrderOf(i int) types.Order {
	if b.Orders == nil {
		return types.Order{}
	}
	return b.Orders[i]
}

// compareAt compares values of column i of the key. It has NULL after all others.
func (b *Bound) compareAt(i int, d, other Datum) int {
	switch {
	case d.Infinite != 0 || other.Infinite != 0:
		return d.Infinite - other.Infinite
	case d.isNull() || other.isNull():
		return types.CompareNative(other.Value, d.Value)
	}
	return b.OrderOf(i).Compare(b.Types[i], d.Value, other.Value)
}

// compare orders the partitions of a table.
func (b *Bound) compare(other *Bound) int {
	switch {
	case b.Default:
		return 1
	case other.Default:
		return -1
	case b.In != nil:
		return b.byValue(slices.MinFunc(b.In, b.byValue), slices.MinFunc(other.In, b.byValue))
	}
	return cmp.Or(b.Modulus-other.Modulus, b.Remainder-other.Remainder, b.Order(b.From, other.From))
}

func (b *Bound) byValue(x, y Datum) int { return b.compareAt(0, x, y) }

// bound is pg_get_expr of relpartbound.
func (p *Printer) bound(b *Bound) string {
	switch {
	case b.Default:
		return "DEFAULT"
	case b.Modulus > 0:
		return fmt.Sprintf("FOR VALUES WITH (modulus %d, remainder %d)", b.Modulus, b.Remainder)
	case b.In != nil:
		return "FOR VALUES IN " + p.Datums(b.In)
	}
	return "FOR VALUES FROM " + p.Datums(b.From) + " TO " + p.Datums(b.To)
}

// Datums is "(1, 'a')": constants without their types.
func (p *Printer) Datums(list []Datum) string {
	texts := make([]string, len(list))
	for i, d := range list {
		if texts[i] = p.ExprText(d.Text, false); strings.HasPrefix(texts[i], "'") {
			texts[i] = texts[i][:QuotedEnd(texts[i], 0)]
		}
	}
	return "(" + strings.Join(texts, ", ") + ")"
}

// PartitionColumns is "a, (b + 1)" for a partition key, with options as they were declared.
func (p *Printer) PartitionColumns(r *Relation, pretty, options bool) string {
	var texts []string
	for _, key := range r.Key.Columns {
		text := p.IndexColumn(r, &Index{Columns: []IndexColumn{{Num: key.Num, Expr: key.Expr}}}, 0, pretty)
		if options && key.Collation != 0 && key.Collation != p.collationIn(r, key.Num, key.Expr) {
			text += p.collateClause(key.Collation)
		}
		if options {
			text += p.partitionOpClass(r, key)
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}

// partitionOpClass is the operator class of a column of a key after a blank, or "" where it is the default.
func (p *Printer) partitionOpClass(r *Relation, key KeyColumn) string {
	class := OpClassByOID(key.OpClass)
	if class == nil {
		return " " + p.groupName(p.Catalog.Entity(key.OpClass))
	}
	usual := class.Default
	if c := r.ColumnByNum(key.Num); c != nil {
		usual = class.OID == DefaultOpClass(AccessMethodName(class.Method), c.Type)
	}
	if usual {
		return ""
	}
	return " " + p.memberName(class.Extension, class.Name)
}

// partitioning is pg_get_partkeydef and pg_get_partition_constraintdef, "" for none.
func (p *Printer) partitioning(what string, r *Relation) string {
	switch {
	case r == nil || r.Kind != KindTable:
	case what == "partition_constraint":
		return p.ExprText(p.Catalog.Edit().PartitionConstraint(r), false)
	case r.Key != nil:
		return strings.ToUpper(r.Key.StrategyName()) + " (" + p.PartitionColumns(r, false, true) + ")"
	}
	return ""
}
