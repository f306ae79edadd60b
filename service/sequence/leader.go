package sequence

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"polyreme/raftlog"
)

// Calls of other nodes to the leader's Source
//
// A call and its answer are lists of varints. The first number of a call is its kind.
const (
	// callTake asks for up to n values: oid, n. The answer is 1 if the leader has more in reserve, else 0, and then the values.
	callTake = iota + 1
	// callPutBack returns values that a statement has not used: oid, the last value that it has used, and the others.
	callPutBack
	// callYield has the leader give up its reserves of some sequences, or without any of all. The answer has the three parameters of
	// raftlog.OpReturnValues for each.
	callYield
)

// callLimit bounds a call that only spares a gap.
const callLimit = time.Second

func appendNumbers(b []byte, numbers ...int64) []byte {
	for _, n := range numbers {
		b = binary.AppendVarint(b, n)
	}
	return b
}

func decodeNumbers(b []byte) (numbers []int64, err error) {
	for len(b) > 0 {
		n, size := binary.Varint(b)
		if size <= 0 {
			return nil, raftlog.ErrCorrupt
		}
		numbers, b = append(numbers, n), b[size:]
	}
	return numbers, nil
}

// call sends numbers to the leader, once.
func (s *Source) call(ctx context.Context, limit time.Duration, numbers ...int64) ([]int64, error) {
	ctx, done := context.WithTimeout(ctx, limit)
	defer done()
	reply, err := s.config.CallLeader(ctx, appendNumbers(nil, numbers...))
	if err != nil {
		return nil, err
	}
	return decodeNumbers(reply)
}

// serveLimit is how long the leader tries to reach a majority for another node, which then tries by itself.
const serveLimit = 2 * time.Second

// Serve answers the call of another node.
func (s *Source) Serve(ctx context.Context, payload []byte) ([]byte, error) {
	call, err := decodeNumbers(payload)
	switch {
	case err != nil || len(call) == 0:
	case call[0] == callTake && len(call) == 3 && call[2] > 0:
		if err := s.config.CatchUp(ctx); err != nil {
			return nil, err
		}
		values, more, err := s.take(ctx, demand{oid: uint32(call[1]), most: int(min(call[2], drawBatchMax)), ordered: true, limit: serveLimit})
		if more {
			return appendNumbers(appendNumbers(nil, 1), values...), err
		}
		return appendNumbers(appendNumbers(nil, 0), values...), err
	case call[0] == callPutBack && len(call) > 3:
		s.putBack(uint32(call[1]), call[2], call[3:])
		return nil, nil
	case call[0] == callYield:
		all := len(call) == 1
		var reply []byte
		for _, u := range s.yield(all, func(oid uint32, _ *reserve) bool { return all || slices.Contains(call[1:], int64(oid)) }) {
			reply = appendNumbers(reply, int64(u.oid), u.last, u.given)
		}
		return reply, nil
	}
	return nil, raftlog.ErrCorrupt
}

// takeAtLeader asks the leader for values. It returns none if that fails.
func (s *Source) takeAtLeader(ctx context.Context, d demand) []int64 {
	answer, err := s.call(ctx, 2*serveLimit, callTake, int64(d.oid), int64(d.most))
	if err != nil || len(answer) < 2 {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	q := s.reserveOf(d.oid)
	q.atLeader, q.at = answer[0] != 0, s.config.Now()
	return answer[1:]
}

// putBackAtLeader returns the values that a statement has not used. They are lost if the call fails.
func (s *Source) putBackAtLeader(oid uint32, used int64, values []int64) {
	if _, err := s.call(context.Background(), callLimit, append([]int64{callPutBack, int64(oid), used}, values...)...); err == nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.reserveOf(oid).atLeader = true
	}
}

// yieldAtLeader takes away the leader's reserves of some sequences, or without any of all.
func (s *Source) yieldAtLeader(ctx context.Context, oids []int64) (all []unused) {
	answer, _ := s.call(ctx, callLimit, append([]int64{callYield}, oids...)...) // a failure leaves a gap
	for ; len(answer) >= 3; answer = answer[3:] {
		all = append(all, unused{uint32(answer[0]), answer[1], answer[2]})
	}
	return all
}
