package simtest

import (
	"bytes"
	"context"
	"math/rand/v2"
	"time"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgproto3"
)

// consumer reads a replication slot through any member. It must see each value of the table counted once, and in order.
type consumer struct {
	cluster *cluster
	random  *rand.Rand
	end     pglogrepl.LSN // of the last transaction that it has read
	n       int           // the counter after that
}

const countedUpdate = "table public.counted: UPDATE: n[integer]:"

// follow reads until done holds or ctx ends.
func (f *consumer) follow(ctx context.Context, done func() bool) {
	for ctx.Err() == nil && !done() {
		limited, cancel := context.WithTimeout(ctx, time.Duration(1+f.random.IntN(10))*time.Second)
		err := f.stream(limited, f.cluster.members[f.random.IntN(len(f.cluster.members))])
		if code := errorCode(err); code != "" && (code[:2] == "XX" || code[:2] == "42" || code == "55000") {
			f.cluster.t.Errorf("the consumer of the slot: %v", err)
		}
		cancel()
		time.Sleep(200 * time.Millisecond)
	}
}

func (f *consumer) stream(ctx context.Context, m *member) error {
	conn, err := f.cluster.connectWith(ctx, m, "postgres", "postgres", "&replication=database")
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	if err := pglogrepl.StartReplication(ctx, conn, "consumer", f.end, pglogrepl.StartReplicationOptions{}); err != nil {
		return err
	}
	for n := f.n; ; {
		message, err := conn.ReceiveMessage(ctx)
		data, streams := message.(*pgproto3.CopyData)
		if err != nil || !streams {
			return err
		} else if data.Data[0] != pglogrepl.XLogDataByteID {
			continue
		}
		wal, err := pglogrepl.ParseXLogData(data.Data[1:])
		if value, ok := bytes.CutPrefix(wal.WALData, []byte(countedUpdate)); ok {
			if n++; number(string(value)) != n {
				f.cluster.t.Errorf("the slot gives %s after %d", value, n-1)
			}
		} else if bytes.HasPrefix(wal.WALData, []byte("COMMIT")) {
			f.end, f.n = wal.WALStart, n
			err = pglogrepl.SendStandbyStatusUpdate(ctx, conn, pglogrepl.StandbyStatusUpdate{WALWritePosition: f.end})
		}
		if err != nil {
			return err
		}
	}
}

// check makes sure that it gets all, once the faults have ended.
func (f *consumer) check() {
	last := f.cluster.numberOn(f.cluster.members[0], "SELECT n FROM counted")
	ctx, done := context.WithTimeout(context.Background(), readyLimit)
	defer done()
	if f.follow(ctx, func() bool { return f.n >= last }); f.n != last {
		f.cluster.t.Errorf("the slot has given %d of %d updates", f.n, last)
	}
}
