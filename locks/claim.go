package locks

import "math/rand/v2"

// Claims
//
// Whether two rows violate an EXCLUDE constraint is for its operators to say, which the leader does not know.
// And two rows may have the same deferred key until one of them commits. So such a row takes no lock that others
// would ask for. It makes a claim, which is always granted, and the grant lists the claims that other owners have
// made before in the same group. The client's node compares them with its own, and waits for those that conflict
// (Item.Await). Of two claims only the later one learns of the other, so they do not wait for each other.
//
// PostgreSQL does the same with its index: it inserts first, and then looks for the entries of transactions in
// progress (src/backend/executor/execIndexing.c).

// Claim is the key that a new row has in an index.
type Claim struct {
	// Group is the same for all keys that may conflict: it is a hash of the columns that must be equal for that.
	Group int64
	// Values are the key, in a form that only the nodes of clients read.
	Values string
}

const (
	// ClaimBytesMax bounds the values of a claim.
	ClaimBytesMax = 64 << 10
	// ClaimsMax bounds the claims of a request, and the rivals of a grant. ClaimsBytesMax bounds their sizes.
	ClaimsMax      = itemsMax
	ClaimsBytesMax = 1 << 20

	// itemBytes is about what a lock takes in a message, apart from the values of a claim.
	itemBytes = 16
)

// OnClaim is a new claim in an index.
func OnClaim(index uint32, c Claim) Item {
	return Item{Key: Key{Relation: index, Scope: Claimed, Row: rand.Int64()}, Mode: Claims, Claim: &c}
}

// Await is the lock that waits until a claim is given up.
func (it Item) Await() Item { return Item{Key: it.Key, Mode: AwaitChange} }

// Size is about how many bytes the lock takes in a message.
func (it Item) Size() int {
	if it.Claim == nil {
		return itemBytes
	}
	return 2*itemBytes + len(it.Claim.Values)
}

// group is the key under which the leader finds the claims that may conflict with this one.
func (it Item) group() Key {
	return Key{Relation: it.Key.Relation, Scope: Claimed, Row: it.Claim.Group}
}

// noteClaim files a lock that an owner has got under its group, if it is a claim.
func (t *Table) noteClaim(o *owner, it Item) {
	if it.Claim == nil {
		return
	}
	if o.claims == nil {
		o.claims = map[Key]map[Key]*Claim{}
	}
	if o.claims[it.group()] == nil {
		o.claims[it.group()] = map[Key]*Claim{}
	}
	o.claims[it.group()][it.Key], t.locks[it.Key].claim = it.Claim, it.Claim
}

// forgetClaim undoes noteClaim.
func (o *owner) forgetClaim(l *lock) {
	if l.claim == nil {
		return
	}
	group := Item{Key: l.key, Claim: l.claim}.group()
	if delete(o.claims[group], l.key); len(o.claims[group]) == 0 {
		delete(o.claims, group)
	}
	l.claim = nil
}

// rivals returns the claims of other owners in the groups of a request, as many as a grant takes. A request
// has either claims or other locks.
func (t *Table) rivals(o *owner, r *Request) (list []Item) {
	if len(r.Items) == 0 || r.Items[0].Claim == nil {
		return nil
	}
	groups, size := map[Key]struct{}{}, 0
	for _, it := range r.Items {
		if it.Claim != nil {
			groups[it.group()] = struct{}{}
		}
	}
	for _, other := range t.owners {
		if other == o || len(other.claims) == 0 {
			continue
		}
		for group := range groups {
			for key, c := range other.claims[group] {
				it := Item{Key: key, Mode: Claims, Claim: c}
				if size += it.Size(); size > ClaimsBytesMax || len(list) == ClaimsMax {
					return list
				}
				list = append(list, it)
			}
		}
	}
	return list
}

// MayLackRivals tells whether Grant.Rivals may have been cut at its bounds.
func (g Grant) MayLackRivals() bool {
	size := Item{Claim: &Claim{}}.Size() + ClaimBytesMax
	for _, it := range g.Rivals {
		size += it.Size()
	}
	return size > ClaimsBytesMax || len(g.Rivals) == ClaimsMax
}
