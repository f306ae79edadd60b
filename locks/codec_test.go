package locks

import (
	"reflect"
	"testing"
)

func sample() message {
	return message{op: opAcquire, owner: Owner{"node", 1 << 40}, request: Request{Wait: Skip, Want: 3, Width: 1, Yields: true, Wary: true, Seen: 1 << 40, number: 9, Items: []Item{
		OnRow(16384, -5, ForShare), OnTable(1, AccessExclusive), OnRange(3, -7, 9, ForUpdate), {Key{Relation: 2, Scope: Claimed, Row: 3}, Claims, &Claim{-4, "key"}},
	}}}
}

func TestCodec(t *testing.T) {
	for _, want := range []message{
		sample(),
		{op: opAlive, owner: Owner{"node", 3 << 32}, live: []uint64{1 << 32, 2<<32 | 7}},
		{op: opAcquire, owner: Owner{"node", 5}, request: Request{Items: []Item{OnRow(1, 2, ForNoKeyUpdate)}, Inherits: true, Only: Owner{"other", 6}}},
		{op: opOffer, owner: Owner{"node", 5}, offers: []Offer{{Key{Relation: 1, Row: -2}, "values"}, {Key{Relation: 3}, "more"}}},
		{op: opRelease, owner: Owner{"node", 5}, index: 77},
		{op: opGates, owner: Owner{Node: "node"}, gates: gateList{run: "node", term: 2, number: 3, opened: 4, fresh: 1, recall: true, closed: []gate{7 | readsGate, 8}}},
	} {
		if got, err := decodeMessage(want.encode()); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v, %v; want %+v", got, err, want)
		}
	}
	whole := sample()
	b := whole.encode()
	for i := range b {
		if got, err := decodeMessage(b[:i]); err == nil && len(got.request.Items) == len(whole.request.Items) {
			t.Errorf("%d of %d bytes are accepted", i, len(b))
		}
	}
	for _, want := range []Grant{{Inherited: &Inheritance{Owner{"other", 6}, "values"}, Held: make([]bool, 4)}, {Outcome: Deadlock, at: 1, Waited: true}, {Outcome: Outdated, at: 2, committed: 7}, {committed: 1 << 50, unknown: 3, Held: []bool{true, false, true, true}, Rivals: whole.request.Items[3:]}} {
		if got, err := decodeGrant(want.encode(), &whole.request); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v, %v", got, err)
		}
	}
}

func FuzzLocks(f *testing.F) {
	m := sample()
	f.Add(m.encode())
	f.Fuzz(func(_ *testing.T, b []byte) {
		if got, err := decodeMessage(b); err == nil {
			NewTable().AcquireNow(got.owner, &got.request)
		}
		decodeGrant(b, &m.request)
		decodeList(b)
		decodeReport(b)
		decodeWaits(b)
	})
}
