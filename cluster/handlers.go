package cluster

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"polyreme/pgwire/pgerr"
)

// The methods of this package. Numbers are part of the protocol between nodes.
const (
	methodPropose uint8 = iota + 1
	methodReadIndex
	methodTerm
	methodInfo
	methodJoin
	methodLeave
	methodTransfer
	methodAppend
	methodWhereabouts
	methodRemoved
	methodDigest
	methodDiverged
	methodPromise
	methodLease
	methodAnnounce
	methodVacancy
	methodLogEnd
	methodPledge      // only a node that has no cluster yet has it: formation.go
	methodJoinWitness // methodJoin, in a way that older releases refuse
	methodAppoint
	methodSchemaLease
)

func (n *Node) registerCalls() {
	n.calls.later[methodPropose] = n.servePropose
	n.calls.news = commitNews{latest: n.commits.news.latest, hear: n.commits.hearsay.overhear}
	n.calls.handle(methodReadIndex, n.reads.serve)
	n.calls.handleNow(methodReadIndex, n.reads.answer)
	n.calls.handleNow(methodTerm, n.serveTerm)
	n.calls.handleNow(methodPromise, n.reads.doorman.serve)
	n.calls.handle(methodLease, n.reads.grantor.serve)
	n.calls.handle(methodSchemaLease, n.reads.grantor.serveSchema)
	n.calls.handleNow(methodAnnounce, n.reads.tenant.hear)
	n.calls.handleNow(methodVacancy, vacancy{n}.serve)
	n.calls.handle(methodInfo, n.serveInfo)
	n.calls.handle(methodLogEnd, n.serveLogEnd)
	for _, method := range []uint8{methodJoin, methodJoinWitness} {
		n.calls.handle(method, n.serveJoin)
	}
	n.calls.handle(methodLeave, n.serveLeave)
	n.calls.handle(methodTransfer, n.serveTransfer)
	n.calls.handle(methodAppoint, n.leadership.serveAppoint)
	n.calls.handle(methodWhereabouts, n.search.serve)
	n.calls.handle(methodRemoved, n.search.serveRemoved)
	n.calls.handle(methodDigest, comparison{n}.serve)
	n.calls.handle(methodDiverged, comparison{n}.serveDiverged)
}

// Handle registers a handler for calls of other nodes; method is at least
// MethodUserMin.
func (n *Node) Handle(method uint8, h Handler) {
	if method < MethodUserMin {
		panic(fmt.Sprintf("cluster: method %d is reserved", method))
	}
	n.calls.handle(method, h)
}

// HandleNow registers what is asked before the handler of the method.
func (n *Node) HandleNow(method uint8, h NowHandler) { n.calls.handleNow(method, h) }

// Call calls a handler of the node with the given id, which may be this one.
func (n *Node) Call(ctx context.Context, id string, method uint8, payload []byte) ([]byte, error) {
	if id == n.cfg.ID {
		h := n.calls.handler(method)
		if h == nil {
			return nil, errMethod
		}
		return h(ctx, payload)
	}
	if _, member := n.suffrage(id); member {
		return n.callOther(ctx, id, method, payload)
	}
	return nil, pgerr.New(pgerr.UndefinedObject, "node %q is not a member of the cluster", id)
}

// callOther calls another node, unless this one was elected over its silence and has not heard of it since.
func (n *Node) callOther(ctx context.Context, id string, method uint8, payload []byte) ([]byte, error) {
	if n.leadership.contacts.presumedDead(raft.ServerID(id)) && n.elected() {
		return nil, errPresumedDead
	}
	return n.calls.call(ctx, id, method, payload)
}
