package simtest

import (
	"context"
	"math/rand/v2"
	"time"

	"polyreme/internal/racing"
)

const (
	disasters = 6
	// calm is how long clients go on when all faults have ended.
	calm = 10 * time.Second
	// latencyMax bounds the time that a message takes between two nodes.
	latencyMax = 5 * time.Millisecond
)

// suffer makes disasters, repairs everything and waits until it works again.
func (c *cluster) suffer(random *rand.Rand) {
	for range disasters {
		c.disaster(random)
	}
	c.net.Heal()
	for _, m := range c.members {
		if m.run == nil {
			c.start(m)
		}
	}
	time.Sleep(calm)
}

// slowDown gives every link a latency, so that there is a time between a request
// and its answer at which something may break.
func (c *cluster) slowDown(random *rand.Rand) {
	c.latency = time.Duration(random.Int64N(int64(latencyMax)))
	for _, m := range c.members {
		c.net.SetDelay(clientHost, m.name, c.latency/4)
		c.net.SetDelay(m.name, clientHost, c.latency/4)
		for _, other := range c.members {
			if other != m {
				c.net.SetDelay(m.name, other.name, c.latency)
			}
		}
	}
}

// disconnect breaks the connections of clients to some member again and again
// until ctx ends, amid whatever they do.
func (c *cluster) disconnect(ctx context.Context, random *rand.Rand) {
	for ctx.Err() == nil {
		time.Sleep(time.Duration(random.Int64N(int64(3 * time.Second))))
		c.net.Reset(clientHost, c.members[random.IntN(len(c.members))].name)
	}
}

// disaster makes one kind of trouble for a while and ends it.
func (c *cluster) disaster(random *rand.Rand) {
	names := []string{}
	for _, m := range c.members {
		names = append(names, m.name)
	}
	victim := c.members[random.IntN(nodes)]
	other := c.members[(random.IntN(nodes-1)+1+index(c.members, victim))%nodes]
	upTo := func(most time.Duration) time.Duration {
		return time.Duration(random.Int64N(int64(most))) + time.Millisecond
	}
	pause := func(most time.Duration) { time.Sleep(upTo(most)) }
	switch random.IntN(7) {
	case 0, 1:
		c.crash(victim)
		pause(4 * time.Second)
		c.start(victim)
	case 2:
		c.net.Isolate(victim.name, names...)
		c.cutOff(upTo(6*time.Second), victim)
	case 3:
		c.net.CutOneWay(victim.name, other.name)
		c.cutOff(upTo(6*time.Second), victim, other)
	case 4:
		c.net.SetDelay(victim.name, other.name, time.Duration(random.IntN(300))*time.Millisecond)
		pause(4 * time.Second)
		c.net.SetDelay(victim.name, other.name, c.latency)
	case 5:
		c.net.Reset(victim.name, other.name)
		c.crash(victim)
		c.crash(other)
		pause(3 * time.Second)
		if random.IntN(2) == 0 && !racing.Detected { // each comes back at the other's address
			victim.dir, other.dir = other.dir, victim.dir
			victim.purpose, other.purpose = other.purpose, victim.purpose
		}
		c.start(other)
		c.start(victim)
	case 6:
		victim.slow.Store(random.Int64N(int64(slowMax)))
		pause(6 * time.Second)
		victim.slow.Store(0)
	}
	pause(3 * time.Second)
}

// silence is how long a leader waits for a node before that may lose the locks of its clients.
const silence = 2 * time.Second

// cutOff heals the network after a while. If that takes long enough, the members count as silenced until then.
func (c *cluster) cutOff(while time.Duration, members ...*member) {
	healed := time.Now().Add(while)
	c.t.Logf("%s is cut off from %s on for %v", members[0].name, time.Now().Format(time.TimeOnly), while)
	for i := 0; i < len(members) && while >= silence; i++ {
		members[i].silencedUntil.Store(healed.UnixNano())
	}
	time.Sleep(while)
	c.net.Heal()
}

// wasSilenced tells whether a transaction that has just ended at the member has lasted long, and met such a cut.
func (m *member) wasSilenced(began time.Time) bool {
	return m.silencedUntil.Load() > began.UnixNano() && time.Since(began) >= silence
}

func index(members []*member, m *member) int {
	for i := range members {
		if members[i] == m {
			return i
		}
	}
	return -1
}
