package cumulative

import (
	"strconv"

	"polyreme/sqlfsm/sqlite"
)

// Pending is what a session has counted and not yet given to its node. It belongs to the session's goroutine.
type Pending struct {
	// Paused, unless it is nil, tells whether Use is to count nothing at the moment.
	Paused func() bool

	Counts  Counts // of its database
	objects []object
	places  map[uint32]int // in objects, where these are many
}

type object struct {
	oid uint32
	Counts
}

// searchedMax is up to how many objects are searched one by one.
const searchedMax = 8

// Of returns the counts of an object, until the next call.
func (p *Pending) Of(oid uint32) *Counts {
	if place, known := p.places[oid]; known {
		return &p.objects[place].Counts
	}
	for i := range min(len(p.objects), searchedMax) {
		if p.objects[i].oid == oid {
			return &p.objects[i].Counts
		}
	}
	if len(p.objects) >= searchedMax {
		if p.places == nil {
			p.places = map[uint32]int{}
		}
		p.places[oid] = len(p.objects)
	}
	p.objects = append(p.objects, object{oid: oid})
	return &p.objects[len(p.objects)-1].Counts
}

// Count adds to a counter of a table or an index, and of the database.
func (p *Pending) Count(relation uint32, c Counter, n int64) {
	if n != 0 {
		p.Of(relation)[c] += n
		p.Counts[c] += n
	}
}

// Use counts a run of a statement. SQLite does not say whose pages it has read, so its trees get equal shares.
func (p *Pending) Use(u *sqlite.Usage) {
	if p.Paused != nil && p.Paused() {
		return
	}
	p.Counts[BlocksHit] += u.Hits
	p.Counts[BlocksRead] += u.Reads
	hits, reads := u.Hits, u.Reads
	for i, scan := range u.Scans {
		left := int64(len(u.Scans) - i)
		hit, read := hits/left, reads/left
		hits, reads = hits-hit, reads-read
		if p.Counts[Returned] += scan.Rows; scan.Kind == sqlite.ByKey {
			p.Counts[Fetched] += scan.Rows
		}
		oid, err := strconv.ParseUint(scan.Tree[1:], 10, 32)
		if err != nil { // a system catalog
			continue
		}
		c := p.Of(uint32(oid))
		c[BlocksHit], c[BlocksRead] = c[BlocksHit]+hit, c[BlocksRead]+read
		switch {
		case scan.Kind == sqlite.ByKey && scan.Tree[0] == 't':
			c[KeyScans], c[KeyReturned] = c[KeyScans]+1, c[KeyReturned]+scan.Rows
		case scan.Kind != sqlite.NoScan:
			c[Scans], c[Returned] = c[Scans]+1, c[Returned]+scan.Rows
		}
	}
}

// moveTo empties it into a database.
func (p *Pending) moveTo(d *Database) {
	d.Counts.add(&p.Counts)
	for i := range p.objects {
		d.Of(p.objects[i].oid).add(&p.objects[i].Counts)
	}
	if p.Counts, p.objects = (Counts{}), p.objects[:0]; p.places != nil {
		p.objects, p.places = nil, nil
	}
}
