package cluster

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// asker is a follower's way to the leader's read index, for as long as one node
// is taken for the leader. Reads that wait share a question.
type asker struct {
	rounds
	node   *Node
	leader string
	ctx    context.Context // ends when the leader is another one
}

const questionBytesMin = 8

// asker returns the asker for the leader of v.
func (q *reads) asker(v leaderView) *asker {
	old := q.asks.Load()
	if old != nil && old.ctx == v.ctx {
		return old
	}
	a := &asker{node: q.node, leader: v.id, ctx: v.ctx}
	a.begin = a.ask
	q.asks.CompareAndSwap(old, a) // another view may have come meanwhile
	return a
}

// ask sends the question. It says who asks and which term it is in, which is its word
// for the leader's proof:
//
//	term  uint64, little endian
//	id    the rest
func (a *asker) ask(now *round) {
	n := a.node
	n.stats.ReadRounds.Add(1)
	question := make([]byte, 0, questionBytesMin+len(n.cfg.ID))
	question = binary.LittleEndian.AppendUint64(question, n.raft().CurrentTerm())
	question = append(question, n.cfg.ID...)
	if cc := n.calls.live(a.leader); cc != nil {
		timer := time.AfterFunc(2*roundTimeout, func() {
			cc.silentSince(now.began)
			a.finish(now, 0, errConnection)
		})
		_, err := cc.ask(methodReadIndex, question, waitingCall{then: func(f frame) {
			timer.Stop()
			a.take(now, f)
		}})
		if err == nil {
			return
		}
		timer.Stop()
	}
	if !n.group.start(func(context.Context) { a.dial(now, question) }) {
		a.finish(now, 0, errClosing)
	}
}

// dial asks a leader that there was no connection to.
func (a *asker) dial(now *round, question []byte) {
	ctx, cancel := context.WithTimeout(a.ctx, 2*roundTimeout)
	defer cancel()
	reply, err := a.node.calls.call(ctx, a.leader, methodReadIndex, question)
	if err != nil {
		a.finish(now, 0, err)
		return
	}
	a.take(now, frame{kind: frameReply, payload: reply})
}

func (a *asker) take(now *round, f frame) {
	switch c, ok := decodeCommitted(f); {
	case f.kind == frameError:
		a.finish(now, 0, decodeFault(f.payload))
	case !ok:
		a.finish(now, 0, errConnection)
	default:
		a.node.commits.hearsay.hear(c.index, c.term)
		a.finish(now, raftlog.Index(c.index), nil)
	}
}

// answer answers a question at once if this node and the one that asks
// are a majority of the voters. The other's word is as good as one that we would
// ask it for: it stated its term after the read arrived there.
func (q *reads) answer(question []byte) ([]byte, error) {
	n := q.node
	if len(question) < questionBytesMin {
		return nil, ErrLater
	}
	term := n.leadership.ready.Load()
	if term == 0 || !n.leadsIn(term) || binary.LittleEndian.Uint64(question) > term {
		return nil, ErrLater
	}
	index := n.commits.published.readIndex()
	others, self := n.otherVoters()
	agreed := 0
	if self {
		agreed++
	}
	asks := raft.ServerID(question[questionBytesMin:])
	if slices.ContainsFunc(others, func(s raft.Server) bool { return s.ID == asks }) {
		agreed++
	} else if _, member := n.suffrage(string(asks)); !member {
		return nil, errNotMember // it will not get the log up to the index
	}
	voters := len(others)
	if self {
		voters++
	}
	if agreed < voters/2+1 || !n.leadsIn(term) {
		return nil, ErrLater
	}
	return q.reply(index), nil
}

// serve answers a question that needs a proof.
func (q *reads) serve(ctx context.Context, question []byte) ([]byte, error) {
	if len(question) < questionBytesMin {
		return nil, raftlog.ErrCorrupt
	}
	if !q.node.IsLeader() {
		return nil, errNotLeader
	}
	r := q.leads.join()
	select {
	case <-r.done:
	case <-ctx.Done():
		return nil, errClosing
	}
	if r.err != nil {
		return nil, r.err
	}
	return q.reply(r.index), nil
}

// reply says what the reader's state must have, and our term, in which the log
// was committed so far.
func (q *reads) reply(index raftlog.Index) []byte {
	return committed{uint64(index), q.node.leadership.ready.Load()}.encode()
}
