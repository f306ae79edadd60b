package locks

import "slices"

// The hand-over of hot rows
//
// A transaction keeps its locks until its entry is applied. So the writers of one row would commit one by one, and each would pay for a
// round of the log. Instead the holder offers the row, with its new values, at the moment when its entry has its place in the leader's order.
// A request that Inherits then gets the lock beside that holder, and the values with it (controlled lock violation; Graefe and
// others, 2013). The heir's entry comes later in the log and applies only to these values, so it cannot commit without the first.
//
// All other requests wait for every holder, as they always do, and no heir overtakes them. A new leader takes no offers of the holders that it has
// adopted. It does not know which of them is the last heir, and two heirs of one offer would refuse each other. An owner's
// next request withdraws its offers, since it is evidently not on its way through the log any more.

// Offer is a row that its holder has changed under ForNoKeyUpdate.
type Offer struct {
	Row    Key
	Values string // in an encoding of the caller's, at most OfferBytesMax
}

// The bounds of what an owner offers.
const (
	OfferBytesMax = 4096
	OffersMax     = 16
)

// Inheritance is what a grant says of a row that was offered.
type Inheritance struct {
	From   Owner // whose commit is not known yet
	Values string
}

// Offer returns the raftlog.Entry.Notice by which the leader learns of some offers.
func (h *Holder) Offer(offers []Offer) []byte {
	return h.client.peers.Notice((&message{op: opOffer, owner: h.owner(), offers: offers}).encode())
}

// Offer lets the heirs of some rows in.
func (t *Table) Offer(name Owner, offers []Offer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.owners[name]
	if o == nil || o.adopted {
		return
	}
	o.offers = offers
	for _, offer := range offers {
		if l := o.holds[offer.Row]; l != nil {
			t.wake(l)
		}
	}
}

// offered returns the values that an owner offers of a row, or "".
func (o *owner) offered(row Key) string {
	if at := slices.IndexFunc(o.offers, func(offer Offer) bool { return offer.Row == row }); at >= 0 {
		return o.offers[at].Values
	}
	return ""
}

// wantsOffer tells whether the request of an owner would inherit a row. It would not if another row may have taken that one's place.
func (t *Table) wantsOffer(o *owner, row Key) bool {
	r := o.request
	return r != nil && r.Inherits && r.Items[0].Key == row && max(t.history.forgotten, t.history.replaced(row)) <= r.Seen
}

// mayInherit tells whether an owner can have a lock although others hold it, as far as the holders are concerned.
func (t *Table) mayInherit(o *owner, l *lock) bool {
	return t.wantsOffer(o, l.key) && !slices.ContainsFunc(l.holders, func(h holding) bool {
		return h.owner != o && h.modes&conflicts[ForNoKeyUpdate] != 0 && (h.modes&ForUpdate.bit() != 0 || h.owner.offered(l.key) == "")
	})
}

// onlyHeirsWait tells whether an heir would overtake nobody who has to wait for the end of all holders.
func (t *Table) onlyHeirsWait(l *lock) bool {
	return !slices.ContainsFunc(l.queue, func(w *waiter) bool { return !t.wantsOffer(w.owner, l.key) })
}

// inheritance returns what an owner has got with a lock that it has just taken, or nil if nobody else holds that to change the row.
// It keeps the holders in the order in which they change the row.
func (l *lock) inheritance(o *owner) *Inheritance {
	at := l.holding(o)
	own := l.holders[at]
	l.holders = append(slices.Delete(l.holders, at, at+1), own)
	for _, h := range slices.Backward(l.holders) {
		if h.owner != o && h.modes&ForNoKeyUpdate.bit() != 0 {
			return &Inheritance{h.owner.Owner, h.owner.offered(l.key)}
		}
	}
	return nil
}
