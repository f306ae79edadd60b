package builtin

import (
	"cmp"
	"math"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerBRIN implements the upkeep of BRIN and GIN indexes. A write enters its row at once, so these have no summaries and no pending
// list: nothing is added, and nothing is left.
func registerBRIN(r *registry) {
	r.scalar("brin_summarize_new_values", func(e *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(0), e.checkMethod(a[0], "brin")
	})
	r.scalar("brin_desummarize_range", func(e *Env, a []types.Value) (types.Value, error) {
		return types.TextValue(""), cmp.Or(checkBlock(a[1], math.MaxUint32-1), e.checkMethod(a[0], "brin"))
	})
	r.scalar("brin_summarize_range", func(e *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(0), cmp.Or(checkBlock(a[1], math.MaxUint32), e.checkMethod(a[0], "brin"))
	})
	r.scalar("gin_clean_pending_list", func(e *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(0), e.checkMethod(a[0], "gin")
	})
}

func checkBlock(number types.Value, last int64) error {
	if block := number.Int64(); block < 0 || block > last {
		return pgerr.New(pgerr.NumericValueOutOfRange, "block number out of range: %d", block)
	}
	return nil
}

// checkMethod refuses a relation that is no index of an access method.
func (e *Env) checkMethod(index types.Value, wanted string) error {
	if e.Catalog == nil {
		return unsupportedFunction("for " + strings.ToUpper(wanted) + " indexes")
	}
	switch name, method := e.Catalog.IndexMethod(uint32(index.Int64())); {
	case name == "":
		return pgerr.New(pgerr.UndefinedTable, "relation with OID %d does not exist", index.Int64())
	case method == "":
		return pgerr.New(pgerr.WrongObjectType, "\"%s\" is not an index", name)
	case method != wanted:
		return pgerr.New(pgerr.WrongObjectType, "\"%s\" is not a %s index", name, strings.ToUpper(wanted))
	}
	return nil
}
