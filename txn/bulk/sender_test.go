package bulk

import (
	"bytes"
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// recorder is a Log that keeps its entries, and takes some time for each.
type recorder struct {
	entries []*raftlog.Entry
	awaited []raftlog.Index
	takes   time.Duration
}

func (r *recorder) Apply(_ context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error) {
	time.Sleep(r.takes)
	kept, err := raftlog.DecodeEntry(raftlog.EncodeEntry(e))
	kept.Grows, r.entries = e.Grows, append(r.entries, kept)
	return raftlog.Result{Status: raftlog.Applied}, raftlog.Index(len(r.entries)), err
}

func (r *recorder) AwaitNodes(_ context.Context, index raftlog.Index) error {
	r.awaited = append(r.awaited, index)
	return nil
}

func TestLongListsGoInParts(t *testing.T) {
	log, list := new(recorder), bytes.Repeat([]byte("0123456789"), 401)
	if err := (&Sender{Log: log, PieceBytes: 100}).Append(t.Context(), 7, 0, list); err != nil {
		t.Fatal(err)
	}
	var sent []byte
	for i, e := range log.entries {
		op := e.Operations[0]
		part := op.Params[len(op.Params)-1].Bytes
		if sent = append(sent, part...); len(part) > 200 || (op.Kind == raftlog.OpFillTree) != (i == len(log.entries)-1) {
			t.Errorf("entry %d has %d bytes to %s", i, len(part), op.Kind)
		}
	}
	if !bytes.Equal(sent, list) || !slices.Equal(log.awaited, []raftlog.Index{0, piecesAhead - 1}) {
		t.Errorf("%d bytes were sent, with waits for the entries %v", len(sent), log.awaited)
	}
}

func TestSenderYieldsToOtherWriters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := new(recorder)
		s := Sender{Log: log}
		for _, k := range []struct {
			others       int
			takes, pause time.Duration
		}{
			{0, 40 * time.Millisecond, 0},
			{0, time.Second, 0},
			{1, 50 * time.Millisecond, 0},
			{0, 70 * time.Millisecond, 60 * time.Millisecond},
			{0, time.Second, pauseMax},
		} {
			log.entries = append(log.entries, make([]*raftlog.Entry, k.others)...)
			began := time.Now()
			log.takes = k.takes
			if _, err := s.Piece(t.Context(), sqlfsm.Build(7).Drop()); err != nil || time.Since(began) != k.takes+k.pause {
				t.Errorf("a piece of %v has taken %v: %v", k.takes, time.Since(began), err)
			}
		}
	})
}

// Two row changes follow each other, and a third comes after something else.
func TestOverflow(t *testing.T) {
	op := new(raftlog.RowChanges).Operation(raftlog.RowChange{Relation: 5, Action: raftlog.Delete})
	op.Sets, op.Params = 1, []types.Value{types.IntValue(1), types.IntValue(2)}
	tables := []string{"t5"}
	want := []sqlfsm.Patch{{Build: 1, First: 1, Last: 1}, {Build: 1, First: 1, Last: 2}, {Build: 1, First: 3, Last: 3}}
	log, builds := new(recorder), sqlfsm.Build(0)
	o := Overflow{Sender: Sender{Log: log, PieceBytes: 1000}, Format: raftlog.Newest, NewBuild: func(context.Context) (sqlfsm.Build, error) {
		builds++
		return builds, nil
	}}
	for i, patch := range want {
		patch.Tables = tables
		run, err := o.Add(t.Context(), &op, nil, i == 1)
		if wanted := patch.Apply(); err != nil || !bytes.Equal(raftlog.AppendOperation(nil, &run), raftlog.AppendOperation(nil, &wanted)) {
			t.Errorf("change %d: %+v, %v", i, run, err)
		}
	}
	var e raftlog.Entry
	if err := o.Finish(&e, 0); err != nil || !e.ChangesSchema || len(e.Operations) != 1 {
		t.Errorf("the entry is %+v: %v", e, err)
	}
	if grows := func(e *raftlog.Entry) bool { return e.Grows }; len(log.entries) != 2*int(builds) || slices.ContainsFunc(log.entries, grows) {
		t.Errorf("%d builds have taken %d entries, or deletions count as more data", builds, len(log.entries))
	}
}
