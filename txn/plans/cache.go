// Package plans has the plans that the sessions of a node share, and the catalogs that they are
// made for.
//
// A Plan is found by the text of its statement and by what names and constants mean in it. It
// goes on to the next version of the catalog unless something that it is about has changed.
package plans

import (
	"sync"

	"polyreme/pgsql/catalog"
)

const (
	bytesMax = 8 << 20
	// textBytesMax is the longest statement whose plan is shared.
	textBytesMax = 64 << 10
	// versionsMax is how many versions of the catalog the plans in the cache are
	// made for: each keeps what has changed in its version.
	versionsMax = 64
)

// Meaning is what the names and constants of a text mean, besides the catalog.
type Meaning struct {
	Settings  string // user and search path included
	Temporary int64  // number of the session's schema of temporary relations
	Literals  string // what the text of constants means, where settings do not say it
}

// Key is all that a plan depends on besides the catalog.
type Key struct {
	Meaning
	Text   string
	Params string // declared parameter types
}

// Cache holds the plans of recent statement texts, replacing at random
// when it is full.
type Cache struct {
	mu      sync.RWMutex // guards what follows
	entries map[Key]*Plan
	bytes   int    // of all entries, about
	oldest  uint64 // no plan is for an older version of the catalog
}

// NewCache returns a Cache without plans.
func NewCache() *Cache { return &Cache{entries: map[Key]*Plan{}} }

// Get returns the plan for key that fits the catalog, which is not that of a transaction.
func (c *Cache) Get(key Key, cat *catalog.Catalog) *Plan {
	c.mu.RLock()
	p := c.entries[key]
	c.mu.RUnlock()
	if p == nil || p.Version == cat.Version && p.Catalog.Local() == cat.Local() {
		return p
	}
	next := p.Carry(cat)
	if next != nil {
		c.Put(key, next)
	}
	return next
}

// Put keeps the plan for key.
func (c *Cache) Put(key Key, p *Plan) {
	if len(key.Text) > textBytesMax {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if p.Version > c.oldest+versionsMax {
		c.follow(p.Catalog.Replicated())
	}
	c.drop(key)
	for k := range c.entries { // map order: some entries, whichever
		if c.bytes+p.bytes() <= bytesMax {
			break
		}
		c.drop(k)
	}
	c.entries[key] = p
	c.bytes += p.bytes()
}

func (c *Cache) drop(key Key) {
	if p := c.entries[key]; p != nil {
		c.bytes -= p.bytes()
		delete(c.entries, key)
	}
}

// follow makes all plans those for the catalog. What it has changed has none.
func (c *Cache) follow(cat *catalog.Catalog) {
	for key, p := range c.entries {
		if next := p.Carry(cat); next != nil {
			c.entries[key] = next
		} else {
			c.drop(key)
		}
	}
	c.oldest = cat.Version
}

// bytes is about how much memory a plan takes: itself, and the parsed text.
func (p *Plan) bytes() int {
	return 4<<10 + 8*len(p.Text) + p.Bytes()
}
