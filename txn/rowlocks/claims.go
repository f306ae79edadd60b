package rowlocks

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/tablewriter"
)

// Claimant makes the claims (locks.Claim) of a statement's new rows for EXCLUDE constraints and deferrable keys,
// and waits for the transactions whose rows conflict with them. Whether a constraint is violated afterwards is
// for its query to find.
type Claimant struct {
	Scope
	// Env compares keys.
	Env *builtin.Env
	// Lock asks for locks. The queries that follow see what their last holders did.
	Lock func(context.Context, locks.Request) (locks.Grant, error)
	// Skips is told of a table whose keys are too many or too long to be claimed or compared.
	Skips func(table uint32)
}

// comparisonsMax bounds how many pairs of keys are compared for one statement and constraint. A conflict that is
// missed for that is found at COMMIT.
const comparisonsMax = 1 << 22

// claimingMax is how many locks a transaction may hold and still make claims. The same goes for the conflicts of later rows.
const claimingMax = 2 * locks.RowsMax

// Claim claims keys, one after the other. Where another transaction has a key that conflicts, it waits for that
// one, and has no claim of its own meanwhile: the other may want more keys of the kind. For a constraint that is
// deferred it does not wait, and returns the locks that do.
func (c Claimant) Claim(ctx context.Context, x *plan.Exclusion, keys [][]types.Value, deferred bool) (waits []locks.Item, err error) {
	index := c.Plan.Catalog.Index(x.Constraint.Index)
	if !c.shares(c.Plan.Catalog.RelationByOID(index.Table)) {
		return nil, nil
	} else if len(keys) > locks.RowsMax || len(c.Holder.Items()) > claimingMax {
		c.Skips(index.Table)
		return nil, nil
	}
	comparisons := 0
	for left := c.claimsOf(index, keys); len(left) > 0; {
		items, before := firstClaims(index, left), len(c.Holder.Items())
		g, err := c.Lock(ctx, locks.Request{Items: items})
		if err != nil {
			return nil, err
		}
		if g.MayLackRivals() {
			c.Skips(index.Table)
		}
		rivals, err := byGroup(g.Rivals, len(index.Columns))
		if err != nil {
			return nil, err
		}
		made := 0
		for ; made < len(items) && (deferred || waits == nil); made++ {
			others := rivals[left[made].Group]
			if comparisons += len(others); comparisons > comparisonsMax {
				c.Skips(index.Table)
				continue
			}
			found, err := c.conflicting(x, left[made].key, others)
			if err := cmp.Or(err, context.Cause(ctx)); err != nil {
				return nil, err
			}
			waits = append(waits, found...)
		}
		if !deferred && waits != nil {
			made--
			c.Holder.Cut(before + made)
			if _, err := c.Lock(ctx, locks.Request{Items: waits}); err != nil {
				return nil, err
			}
			waits = nil
		}
		left = left[made:]
	}
	return waits, nil
}

// claim is a key that is to be claimed.
type claim struct {
	locks.Claim
	key []types.Value
}

// claimsOf leaves out the keys that conflict with none, and those that are too large for a claim.
func (c Claimant) claimsOf(index *catalog.Index, keys [][]types.Value) (claims []claim) {
	for _, key := range keys {
		if !index.NullsNotDistinct && slices.ContainsFunc(key, types.Value.IsNull) {
			continue
		}
		equal, others := make([]types.Value, len(key)), make([]types.Value, len(key))
		for i, v := range key {
			if index.OperatorName(i) == "=" {
				equal[i] = v
			} else {
				others[i] = v
			}
		}
		if values := raftlog.AppendValues(nil, others); len(values) <= locks.ClaimBytesMax {
			claims = append(claims, claim{locks.Claim{Group: tablewriter.KeyHash(c.Plan.Catalog, index, equal), Values: string(values)}, key})
		} else {
			c.Skips(index.Table)
		}
	}
	return claims
}

// firstClaims returns new locks for as many claims as one request takes.
func firstClaims(index *catalog.Index, claims []claim) (items []locks.Item) {
	for size := 0; len(items) < min(len(claims), locks.ClaimsMax) && size < locks.ClaimsBytesMax; {
		it := locks.OnClaim(index.OID, claims[len(items)].Claim)
		items, size = append(items, it), size+it.Size()
	}
	return items
}

// rival is the claim of another transaction. Its key has NULL in the columns that its group stands for.
type rival struct {
	await locks.Item
	key   []types.Value
}

// byGroup reads the claims of others in an index with so many columns.
func byGroup(claims []locks.Item, columns int) (map[int64][]rival, error) {
	rivals := map[int64][]rival{}
	for _, it := range claims {
		key := make([]types.Value, columns)
		if _, err := raftlog.DecodeValues([]byte(it.Claim.Values), key); err != nil {
			return nil, err
		}
		rivals[it.Claim.Group] = append(rivals[it.Claim.Group], rival{it.Await(), key})
	}
	return rivals, nil
}

// conflicting returns the locks that wait for those rivals of a key's group that conflict with it.
func (c Claimant) conflicting(x *plan.Exclusion, key []types.Value, rivals []rival) (waits []locks.Item, err error) {
	var both []types.Value
	for _, other := range rivals {
		both = append(append(both[:0], key...), other.key...)
		if conflicts, err := x.Index.Excludes(c.Env, both); err != nil {
			return nil, err
		} else if conflicts {
			waits = append(waits, other.await)
		}
	}
	return waits, nil
}
