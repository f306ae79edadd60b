// Package migrate moves a database from a running PostgreSQL into a cluster, and back (docs/decisions/0121). It is a client of both servers.
//
// The rows travel by a subscription, so they do not pass through this process, and go on when it ends. Every step looks at what the servers
// have before it acts, and all that a later run must know is in the comment of a publication at the source. So a command may be killed at any
// point and run again.
package migrate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"polyreme/pgsql/parse/quote"
)

// Config says what is moved where.
type Config struct {
	From, To string // connection strings, which the environment completes as it does for psql
	// FromForNodes is how the nodes reach the source, and ToForSource how the source reaches the cluster. "" stands for From and To.
	FromForNodes, ToForSource string

	PgDump      string // the program; "" has it looked for
	OmitRefused bool   // What Check lists is left out, and does not stop the move.
	Follow      bool   // Start shows the lag until it is interrupted.
	StreamBack  bool   // Cutover has the source follow the cluster.

	Out io.Writer
}

// The names of the publications and subscriptions that a move makes, there and back.
const (
	forward  = "polyreme_migrate"
	backward = "polyreme_migrate_back"
)

// phase is how far a move is.
type phase string

const (
	following phase = "following" // Clients write to the source.
	switched  phase = "switched"  // They write to the cluster.
	returned  phase = "returned"  // They write to the source again.
)

// state is the comment of the source's publication.
type state struct {
	Phase  phase
	Target string            // the cluster and the database
	Schema map[string]string // the source's fingerprint when it was copied
	// Identities has the tables that were given REPLICA IDENTITY FULL, with whether they had NOTHING and not DEFAULT.
	Identities map[string]bool
	StreamBack bool
}

// move is one attempt of a command.
type move struct {
	Config
	source *server
	target *server // nil while its database does not exist
	nodes  *server // another database of the cluster, for the statements about databases
	state  *state  // nil if no move is under way
	slot   string  // of both streams, each at its own publisher

	shown    time.Time // when progress was last printed
	verified time.Time // when the source's schema was last compared
	failing  time.Time // since when the subscription has been failing, or zero
}

const (
	pollPause  = 10 * time.Millisecond
	showPause  = 2 * time.Second
	retryPause = 500 * time.Millisecond
	// outageLimit is how long a server may be out of reach.
	outageLimit = time.Minute
)

// run runs a command. It begins anew when a connection is lost or a lock is not granted, for as long as that does not go on and on.
func run(ctx context.Context, c Config, command func(*move, context.Context) error) error {
	var troubled time.Time
	for {
		m, began := &move{Config: c}, time.Now()
		err := m.open(ctx)
		opened := err == nil
		if opened {
			err = command(m, ctx)
		}
		passes := err != nil && (passing(err) || m.source.lost() || m.target.lost() || m.nodes.lost())
		if m.close(); ctx.Err() != nil {
			return errors.New("interrupted: run the same command again to go on")
		}
		if opened && (troubled.IsZero() || time.Since(began) > outageLimit) {
			troubled = time.Now()
		}
		if !passes || time.Since(troubled) > outageLimit {
			return err
		}
		m.say("trying again after: %v", err)
		pause(ctx, retryPause)
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

func (m *move) say(format string, args ...any) { fmt.Fprintf(m.Out, format+"\n", args...) }

// open connects, and reads the state.
func (m *move) open(ctx context.Context) (err error) {
	if m.source, err = connect(ctx, "the source", m.From, ""); err != nil {
		return err
	}
	if m.target, err = connect(ctx, "the cluster", m.To, ""); code(err) == invalidCatalogName {
		m.nodes, err = connect(ctx, "the cluster", m.To, "postgres")
	} else if err == nil {
		m.nodes, err = connect(ctx, "the cluster", m.To, "")
	}
	if err != nil {
		return err
	}
	if ours, err := m.nodes.value(ctx, "SELECT count(*) FROM pg_proc WHERE proname = 'polyreme_subscriptions'"); err != nil {
		return err
	} else if ours == "0" {
		return errors.New("--to must name a Polyreme cluster that has subscriptions: check the address, or finish the upgrade of its nodes")
	}
	if m.slot, err = m.source.value(ctx, "SELECT '"+forward+"_' || oid FROM pg_database WHERE datname = current_database()"); err != nil {
		return err
	}
	return m.loadState(ctx)
}

func (m *move) loadState(ctx context.Context) error {
	comment, err := m.source.value(ctx, "SELECT obj_description(oid, 'pg_publication') FROM pg_publication WHERE pubname = '"+forward+"'")
	if comment == "" {
		return err
	}
	if err := json.Unmarshal([]byte(comment), &m.state); err != nil || m.state == nil {
		return fmt.Errorf("the source has a publication %s that is not of a move: rename it", forward)
	}
	here, err := m.targetID(ctx)
	if err == nil && here != m.state.Target {
		err = fmt.Errorf("the source is being moved to another database (%s): give its address as --to", m.state.Target)
	}
	return err
}

// targetID tells the target from all other databases.
func (m *move) targetID(ctx context.Context) (string, error) {
	cluster, err := m.nodes.value(ctx, "SELECT system_identifier FROM pg_control_system()")
	return fmt.Sprintf("%s of cluster %s", m.nodes.named, cluster), err
}

// saveSQL returns the statement that stores the state.
func (m *move) saveSQL() string {
	text, _ := json.Marshal(m.state) // It has nothing but texts and flags.
	return "COMMENT ON PUBLICATION " + forward + " IS " + quote.Literal(string(text))
}

func (m *move) enter(ctx context.Context, p phase) error {
	m.state.Phase = p
	return m.source.exec(ctx, m.saveSQL())
}

func (m *move) close() {
	m.source.close()
	m.target.close()
	m.nodes.close()
}

// count is a number with its noun.
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
