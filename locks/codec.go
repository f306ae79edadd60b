package locks

import (
	"cmp"
	"encoding/binary"
	"errors"

	"polyreme/raftlog"
)

// message is what one node says to another about locks:
//
//	op      byte      one of those below
//	node    uvarint length, bytes: the run of the sender
//	owner   uvarint   of opAlive: the first number that is not given out yet
//	index   uvarint   of opRelease; of opAcquire and opUndo: the number of the request
//	wait    byte
//	want    uvarint
//	width   uvarint
//	flags   uvarint   1 yields, 2 wary, 4 jumps, 8 inherits, 16 only follows, 32 repeats
//	seen    uvarint   Request.Seen; of opUndo: the round
//	only    an owner: its node as uvarint length and bytes, and uvarint
//
// and up to the end
//
//	of opAlive   uvarint owners
//	of opGates   term, number, opened, fresh, recall, standing, how many are lost and these, then the gates; each as the row of an item
//	of opOffer   for each offer: its row as an item, uvarint length and the values
//	of others    items: uvarint relation, varint row, byte mode, byte scope; of a range varint last; in the mode Claims
//	             also a byte that tells whether varint group, uvarint length and the values follow
//
// The answer to opAcquire:
//
//	outcome    byte
//	flags      byte     1 waited, 2 held follows, 4 moved, 8 began follows, 16 for update follows, 32 inherited follows, 64 all repeat
//	missed     uvarint
//	committed  uvarint
//	unknown    uvarint
//	began      uvarint
//	for update uvarint
//	inherited  an owner, uvarint length and the values
//	held       a byte for each item
//	rivals     items, up to the end
//
// To opList and opWeak, for each lock: uvarint owner, item, byte granted. To opGates: the
// node's run as uvarint length and bytes, then such a list. To opWaits: pairs of uvarint PIDs. To opExamine:
// the two fields of a Verdict, as uvarints.
type message struct {
	op      byte
	owner   Owner
	index   raftlog.Index
	request Request
	live    []uint64
	gates   gateList
	offers  []Offer
	// round, of opUndo, is the number of the last gateList that the node had when it gave the locks up.
	round uint64
}

const (
	opAcquire = iota + 1 // lock items
	opRelease            // the owner has ended
	_
	opAlive // these owners of the node live
	_
	opList    // what does the leader's table have?
	opUndo    // the owner gives up items
	opGates   // from the leader: these gates are closed, and no others
	opHello   // the node has started
	opWeak    // which weak locks of tables does the node have?
	opWaits   // who waits for whom?
	opExamine // is the owner, which waits for an advisory lock, in a circle?
	opOffer   // the entry of the owner has its place in the log, and has changed these rows

	nodeBytesMax = 256
	liveMax      = 1 << 16 // owners in opAlive
)

var errBadMessage = errors.New("message about locks not understood")

func (m *message) encode() []byte {
	r, run, index := &m.request, m.owner.Node, uint64(m.index)
	switch m.op {
	case opAcquire, opUndo:
		index = r.number
	case opGates:
		run = m.gates.run
	}
	b := appendText(append(make([]byte, 0, 64+8*len(r.Items)), m.op), run)
	flags := flag(r.Yields) | flag(r.Wary)<<1 | flag(r.Jumps)<<2 | flag(r.Inherits)<<3 | flag(r.Only != Owner{})<<4 | flag(r.Repeats)<<5
	b = appendNumbers(b, m.owner.ID, index, uint64(r.Wait), uint64(r.Want), uint64(r.Width), uint64(flags), cmp.Or(m.round, uint64(r.Seen)))
	if r.Only != (Owner{}) {
		b = appendOwner(b, r.Only)
	}
	for _, offer := range m.offers {
		b = appendText(appendItem(b, Item{Key: offer.Row, Mode: ForNoKeyUpdate}), offer.Values)
	}
	switch g := &m.gates; m.op {
	case opAlive:
		return appendNumbers(b, m.live...)
	case opGates:
		return appendGates(b, g)
	}
	for _, it := range r.Items {
		b = appendItem(b, it)
	}
	return b
}

// appendGates writes the numbers of a list as the rows of items.
func appendGates(b []byte, g *gateList) []byte {
	head := []uint64{uint64(g.term), g.number, uint64(g.opened), uint64(g.fresh), uint64(flag(g.recall)), uint64(g.standing), uint64(len(g.lost))}
	for _, n := range append(head, g.lost...) {
		b = appendItem(b, Item{Key: Key{Row: int64(n)}})
	}
	for _, n := range g.closed {
		b = appendItem(b, Item{Key: Key{Row: int64(n)}})
	}
	return b
}

func (d *reader) gates(run string) gateList {
	next := func() uint64 { return uint64(d.item().Key.Row) }
	g := gateList{run: run, term: raftlog.Term(next()), number: next(), opened: raftlog.Index(next())}
	fresh := next()
	g.recall, g.standing = next() != 0, raftlog.Index(next())
	lost := next()
	for d.bad = d.bad || lost > lostMax; !d.bad && uint64(len(g.lost)) < lost; {
		g.lost = append(g.lost, next())
	}
	for d.more() {
		g.closed = append(g.closed, gate(next()))
	}
	d.bad = d.bad || fresh > uint64(len(g.closed))
	g.fresh = int(fresh)
	return g
}

func decodeMessage(b []byte) (message, error) {
	d := reader{b: b}
	m := message{op: d.byte(), owner: d.owner()}
	if index := d.uvarint(); m.op == opRelease {
		m.index = raftlog.Index(index)
	} else {
		m.request.number = index
	}
	r := &m.request
	wait, want, width, flags, seen := d.uvarint(), d.uvarint(), d.uvarint(), d.uvarint(), d.uvarint()
	if wait > uint64(Outlast) || max(want, width) > 2*itemsMax {
		return m, errBadMessage
	}
	r.Wait, r.Want, r.Width = Wait(wait), int(want), int(width)
	r.Yields, r.Wary, r.Jumps, r.Repeats, r.Seen = flags&1 != 0, flags&2 != 0, flags&4 != 0, flags&32 != 0, raftlog.Index(seen)
	if m.op == opUndo {
		m.round, r.Seen = seen, 0
	}
	if r.Inherits = flags&8 != 0; flags&16 != 0 {
		r.Only = d.owner()
	}
	if m.op == opGates {
		m.gates = d.gates(m.owner.Node)
	}
	for d.more() {
		switch m.op {
		case opAlive:
			m.live = append(m.live, d.uvarint())
		case opOffer:
			m.offers = append(m.offers, Offer{d.item().Key, d.text(OfferBytesMax)})
		default:
			r.Items = append(r.Items, d.item())
		}
		d.bad = d.bad || len(m.live) > liveMax || len(r.Items) > 2*itemsMax || len(m.offers) > OffersMax
	}
	d.bad = d.bad || r.Inherits && (len(r.Items) != 1 || r.Items[0].Key.Scope != OneRow || r.Items[0].Mode != ForNoKeyUpdate || r.Wait > Fail)
	return m, d.err()
}

func appendNumbers[N ~uint64](b []byte, numbers ...N) []byte {
	for _, n := range numbers {
		b = binary.AppendUvarint(b, uint64(n))
	}
	return b
}

func appendText(b []byte, text string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func (d *reader) text(bytesMax uint64) string {
	n := d.uvarint()
	if d.bad = d.bad || n > bytesMax; d.bad {
		return ""
	}
	return string(d.take(int(n)))
}

func appendOwner(b []byte, o Owner) []byte { return appendNumbers(appendText(b, o.Node), o.ID) }

func (d *reader) owner() Owner { return Owner{d.text(nodeBytesMax), d.uvarint()} }

func appendItem(b []byte, it Item) []byte {
	b = binary.AppendUvarint(b, uint64(it.Key.Relation))
	b = binary.AppendVarint(b, it.Key.Row)
	if b = append(b, byte(it.Mode), byte(it.Key.Scope)); it.Key.Scope == RowRange {
		b = binary.AppendVarint(b, it.Key.Last)
	}
	if it.Mode != Claims {
		return b
	}
	if b = append(b, flag(it.Claim != nil)); it.Claim == nil {
		return b
	}
	return appendText(binary.AppendVarint(b, it.Claim.Group), it.Claim.Values)
}

func (d *reader) item() Item {
	it := Item{Key: Key{Relation: uint32(d.uvarint()), Row: d.varint()}, Mode: Mode(d.byte())}
	if it.Key.Scope = Scope(d.byte()); it.Key.Scope == RowRange {
		it.Key.Last = d.varint()
		d.bad = d.bad || it.Key.Last < it.Key.Row || it.Mode > ForUpdate
	}
	if it.Mode >= intendKeyShare || it.Key.Scope >= lifetime || it.Key.Scope == OneRow && rowModes&it.Mode.bit() == 0 {
		d.bad = true
	}
	if it.Mode == Claims && d.byte() != 0 {
		it.Claim = &Claim{Group: d.varint(), Values: d.text(ClaimBytesMax)}
	}
	return it
}

func encodeList(list []Held) []byte { return appendList(nil, list) }

func appendList(b []byte, list []Held) []byte {
	for _, h := range list {
		b = append(appendItem(binary.AppendUvarint(b, h.Owner.ID), h.Item), flag(h.Granted))
	}
	return b
}

func decodeList(b []byte) ([]Held, error) {
	d := reader{b: b}
	list := d.list("")
	return list, d.err()
}

func (d *reader) list(run string) (list []Held) {
	for d.more() {
		list = append(list, Held{Owner: Owner{run, d.uvarint()}, Item: d.item(), Granted: d.byte() != 0})
	}
	return list
}

func encodeReport(run string, list []Held) []byte { return appendList(appendText(nil, run), list) }

func decodeReport(b []byte) (run string, list []Held, err error) {
	d := reader{b: b}
	run = d.text(nodeBytesMax)
	list = d.list(run)
	return run, list, d.err()
}

func encodeWaits(list []Blocked) (b []byte) {
	for _, w := range list {
		b = appendNumbers(b, uint64(w.PID), uint64(w.By))
	}
	return b
}

func decodeWaits(b []byte) (list []Blocked, err error) {
	d := reader{b: b}
	for d.more() {
		list = append(list, Blocked{uint32(d.uvarint()), uint32(d.uvarint())})
	}
	return list, d.err()
}

func flag(on bool) byte {
	if on {
		return 1
	}
	return 0
}

func (g *Grant) encode() []byte {
	b := append(make([]byte, 0, 24+len(g.Held)), byte(g.Outcome), flag(g.Waited)|flag(g.Held != nil)<<1|flag(g.Moved)<<2|flag(g.Began != 0)<<3|flag(g.ForUpdate != 0)<<4|flag(g.Inherited != nil)<<5|flag(g.AllRepeat)<<6)
	b = appendNumbers(b, uint64(g.at), uint64(g.committed), uint64(g.unknown))
	if g.Began != 0 {
		b = appendNumbers(b, uint64(g.Began))
	}
	if g.ForUpdate != 0 {
		b = appendNumbers(b, uint64(g.ForUpdate))
	}
	if g.Inherited != nil {
		b = appendText(appendOwner(b, g.Inherited.From), g.Inherited.Values)
	}
	for _, h := range g.Held {
		b = append(b, flag(h))
	}
	for _, it := range g.Rivals {
		b = appendItem(b, it)
	}
	return b
}

// decodeGrant reads the answer to a request.
func decodeGrant(b []byte, r *Request) (Grant, error) {
	d := reader{b: b}
	g := Grant{Outcome: Outcome(d.byte())}
	flags, at := d.byte(), d.uvarint()
	g.Waited, g.Moved, g.AllRepeat, g.at = flags&1 != 0, flags&4 != 0, flags&64 != 0, int(at)
	g.committed, g.unknown = raftlog.Index(d.uvarint()), raftlog.Index(d.uvarint())
	if flags&8 != 0 {
		g.Began = raftlog.Index(d.uvarint())
	}
	if flags&16 != 0 {
		g.ForUpdate = raftlog.Index(d.uvarint())
	}
	if flags&32 != 0 {
		g.Inherited = &Inheritance{d.owner(), d.text(OfferBytesMax)}
	}
	if flags&2 != 0 {
		for _, h := range d.take(len(r.Items)) {
			g.Held = append(g.Held, h != 0)
		}
	}
	for d.more() {
		it := d.item()
		g.Rivals, d.bad = append(g.Rivals, it), d.bad || it.Claim == nil
	}
	incomplete := g.Outcome == Granted && r.Wait == Skip && len(g.Held) != len(r.Items)
	d.bad = d.bad || g.Outcome == Unreachable || g.Outcome > Outdated || at > uint64(len(r.Items)) || incomplete
	return g, d.err()
}

// reader reads fields; bad says that one was not there.
type reader struct {
	b   []byte
	bad bool
}

func (d *reader) take(n int) []byte {
	if d.bad || n > len(d.b) {
		d.bad = true
		return nil
	}
	b := d.b[:n]
	d.b = d.b[n:]
	return b
}

func (d *reader) byte() byte {
	if b := d.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (d *reader) uvarint() uint64 {
	v, n := binary.Uvarint(d.b)
	d.take(max(n, 0))
	d.bad = d.bad || n <= 0
	return v
}

func (d *reader) varint() int64 {
	v, n := binary.Varint(d.b)
	d.take(max(n, 0))
	d.bad = d.bad || n <= 0
	return v
}

func (d *reader) more() bool { return len(d.b) > 0 && !d.bad }

func (d *reader) err() error {
	if d.bad {
		return errBadMessage
	}
	return nil
}
