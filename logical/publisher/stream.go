package publisher

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/logical/changes"
	"polyreme/raftlog"
)

// Request says what a Stream is to have.
type Request struct {
	Slot         string
	From         changes.LSN
	Publications []string
	Binary       bool // It counts from PostgreSQL 14 on.
	OnlyLocal    bool // It counts from 16 on. Earlier versions send all, and mark what they have replayed with an Origin.
}

// Stream is the changes of a slot. One goroutine reads it. Another, which the Stream owns, tells the publisher how far the reader is, also while
// that is busy for long.
type Stream struct {
	conn      *pgconn.PgConn
	confirmed atomic.Uint64
	due       chan struct{} // has a token when the publisher should be told at once
	stop      context.CancelFunc
	reporting sync.WaitGroup

	Sent int64 // when the last message was, in microseconds since 2000-01-01
}

const (
	reportPause = time.Second
	// silenceLimit is how long the publisher may say nothing, though each report asks it to. It is the default of wal_receiver_timeout.
	silenceLimit = time.Minute
)

// Start begins to stream. The connection serves nothing else afterwards, and ends with ctx or Close.
func (c *Conn) Start(ctx context.Context, r Request) (*Stream, error) {
	options := "proto_version '1', publication_names '" + List(r.Publications, func(name string) string { return doubled(slotName(name)) }) + "'"
	if r.Binary && c.version >= 14 {
		options += ", binary 'true'"
	}
	if r.OnlyLocal && c.version >= 16 {
		options += ", origin 'none'"
	}
	s := &Stream{conn: c.conn, due: make(chan struct{}, 1)}
	ctx, s.stop = context.WithCancel(ctx)
	context.AfterFunc(ctx, func() { c.conn.Conn().Close() })
	c.conn.Frontend().Send(&pgproto3.Query{String: fmt.Sprintf("START_REPLICATION SLOT %s LOGICAL %s (%s)", slotName(r.Slot), r.From, options)})
	err := c.conn.Frontend().Flush()
	for began := false; err == nil && !began; {
		var m pgproto3.BackendMessage
		m, err = s.receive()
		_, began = m.(*pgproto3.CopyBothResponse)
	}
	if err != nil {
		s.stop()
		return nil, failed(err, "start WAL streaming")
	}
	s.confirmed.Store(uint64(r.From))
	s.reporting.Go(func() { s.report(ctx) })
	return s, nil
}

// doubled is a text within a string of a replication command, which has no escapes with backslashes.
func doubled(text string) string { return strings.ReplaceAll(text, "'", "''") }

func (s *Stream) receive() (pgproto3.BackendMessage, error) {
	if err := s.conn.Conn().SetReadDeadline(time.Now().Add(silenceLimit)); err != nil {
		return nil, err
	}
	m, err := s.conn.Frontend().Receive()
	switch m := m.(type) {
	case *pgproto3.ErrorResponse:
		err = pgconn.ErrorResponseToPgError(m)
	case *pgproto3.CopyDone, *pgproto3.CommandComplete, *pgproto3.ReadyForQuery:
		err = errors.New("the publisher has ended the stream")
	}
	return m, err
}

// Next waits for a message.
func (s *Stream) Next() (m Message, err error) {
	var data *pgproto3.CopyData
	for err == nil && data == nil {
		var received pgproto3.BackendMessage
		received, err = s.receive()
		data, _ = received.(*pgproto3.CopyData)
	}
	if err == nil {
		m, err = s.unwrap(data.Data)
	}
	return m, failed(err, "receive data from WAL stream")
}

func (s *Stream) unwrap(data []byte) (m Message, err error) {
	switch d := (&decoder{rest: data}); d.byte() {
	case 'w':
		d.take(2 * 8)
		s.Sent = d.int64()
		return decode(d.rest)
	case 'k':
		m.Kind, m.LSN, s.Sent = Keepalive, d.lsn(), d.int64()
		if d.byte() != 0 {
			s.hurry()
		}
		if !d.broken {
			return m, nil
		}
	}
	return m, errMalformed
}

// Idle tells that nothing of the next message has been read from the network.
func (s *Stream) Idle() bool { return s.conn.Frontend().ReadBufferLen() == 0 }

// Confirm lets the publisher forget the transactions that were committed before an LSN.
func (s *Stream) Confirm(lsn changes.LSN) {
	if uint64(lsn) > s.confirmed.Load() {
		s.confirmed.Store(uint64(lsn))
		s.hurry()
	}
}

func (s *Stream) hurry() {
	select {
	case s.due <- struct{}{}:
	default:
	}
}

// report sends standby status updates until ctx ends or a write fails, which the reader then finds out by itself.
func (s *Stream) report(ctx context.Context) {
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	for {
		var wantsReply byte
		select {
		case <-ctx.Done():
			return
		case <-s.due:
		case <-ticker.C:
			wantsReply = 1
		}
		update, lsn := []byte{'r'}, s.confirmed.Load()
		for _, field := range []uint64{lsn, lsn, lsn, uint64(raftlog.Microseconds(time.Now()))} { // written, flushed, applied, and the time
			update = binary.BigEndian.AppendUint64(update, field)
		}
		message, _ := (&pgproto3.CopyData{Data: append(update, wantsReply)}).Encode(nil) // It is short.
		if _, err := s.conn.Conn().Write(message); err != nil {
			return
		}
	}
}

// Close ends the stream.
func (s *Stream) Close() {
	s.stop()
	s.reporting.Wait()
}
