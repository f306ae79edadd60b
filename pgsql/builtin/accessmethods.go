package builtin

import (
	"polyreme/pgsql/builtin/nearest"
)

// IndexStorage is how the indexes of an access method are kept.
type IndexStorage uint8

// The ways to keep an index.
const (
	OnlyRecorded IndexStorage = iota // it is in the catalog, and no query uses it
	AsTree                           // a b-tree of SQLite
	AsPostings                       // a table of postings, if a column has a class of pgsql/builtin/inverted
	AsCodes                          // a table of codes, by which rows are ordered by their distance from a value
)

// Bounds are the least and the greatest value of an option.
type Bounds struct{ Least, Most int }

// SignatureOptions are those of the operator classes of GiST that keep signatures.
var SignatureOptions = map[string]Bounds{"siglen": {1, 2024}}

// AccessMethod says what the indexes of an access method can do in PostgreSQL, and how they are kept here.
type AccessMethod struct {
	Storage IndexStorage
	// Classes are the operator classes of a method that keeps its indexes AsCodes, by their names.
	Classes map[string]*nearest.Class
	// Options are the integers that WITH takes for an index. Where they are nil, it takes PostgreSQL's own storage parameters.
	Options map[string]Bounds

	CanOrder, CanUnique, CanMultiColumn, CanExclude, CanInclude bool
	Clusterable, IndexScan, BitmapScan, BackwardScan            bool

	// What its operator classes may have. Operators and support functions are numbered from 1.
	CanOrderByOperator, OwnStorage bool
	Strategies                     int   // the last number of an operator; 0 if any will do
	Functions, OptionsFunction     int   // the last number of a function, and that of the one which parses options
	RequiredFunctions              []int // those that belong to a class and not only to its family; nil for all
}

var accessMethods = map[string]AccessMethod{
	"btree": {
		Storage: AsTree, CanOrder: true, CanUnique: true, CanMultiColumn: true, CanExclude: true, CanInclude: true,
		Clusterable: true, IndexScan: true, BitmapScan: true, BackwardScan: true,
		Strategies: 5, Functions: 5, OptionsFunction: 5, RequiredFunctions: []int{1},
	},
	"hash": {
		Storage: AsTree, CanExclude: true, IndexScan: true, BitmapScan: true, BackwardScan: true,
		Strategies: 1, Functions: 3, OptionsFunction: 3, RequiredFunctions: []int{1},
	},
	"gist": {
		Storage: AsPostings, CanMultiColumn: true, CanExclude: true, CanInclude: true, Clusterable: true, IndexScan: true, BitmapScan: true,
		CanOrderByOperator: true, OwnStorage: true, Functions: 11, OptionsFunction: 10, RequiredFunctions: []int{1, 2, 5, 6, 7},
	},
	"spgist": {
		Storage: AsPostings, CanExclude: true, CanInclude: true, IndexScan: true, BitmapScan: true,
		CanOrderByOperator: true, OwnStorage: true, Functions: 7, OptionsFunction: 7, RequiredFunctions: []int{1, 2, 3, 4, 5},
	},
	"gin":  {Storage: AsPostings, CanMultiColumn: true, BitmapScan: true, OwnStorage: true, Functions: 7, OptionsFunction: 7, RequiredFunctions: []int{2, 3}},
	"brin": {CanMultiColumn: true, BitmapScan: true, OwnStorage: true, Functions: 15, OptionsFunction: 5},
}

// AccessMethodNamed returns the access method of a name. One that does not exist can do nothing.
func AccessMethodNamed(name string) AccessMethod { return accessMethods[name] }

// methodProperties are the answers of pg_indexam_has_property.
func (m AccessMethod) methodProperties() map[string]bool {
	return map[string]bool{
		"can_order": m.CanOrder, "can_unique": m.CanUnique, "can_multi_col": m.CanMultiColumn, "can_exclude": m.CanExclude, "can_include": m.CanInclude,
	}
}

// indexProperties are the answers of pg_index_has_property.
func (m AccessMethod) indexProperties() map[string]bool {
	return map[string]bool{"clusterable": m.Clusterable, "index_scan": m.IndexScan, "bitmap_scan": m.BitmapScan, "backward_scan": m.BackwardScan}
}
