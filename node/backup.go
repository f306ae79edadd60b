package node

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/pgsql/settings"
	"polyreme/service/archiver"
	"polyreme/sqlfsm/databases"
)

// A backup on request
//
// The node only sends its pages. The command that has asked for them compresses, encrypts and stores them, so the node
// needs no credentials for that, and writes nowhere. The answer to POST /backup/pages is lines of JSON (message), and after
// some of them pages.

const (
	longRequestsMax = 4                // at the same time
	stallLimit      = 15 * time.Minute // for a client to take the next bytes of a long answer; more than DefaultPatience
)

// message is a line in the answer to a request that takes long. The last has Error or a result.
type message struct {
	Cluster  string            `json:"cluster,omitempty"`
	Release  string            `json:"release,omitempty"`
	Bytes    int64             `json:"bytes,omitempty"` // about how many will come
	Pages    bool              `json:"pages,omitempty"` // some follow, as archive.WritePages sends them
	Progress *restore.Progress `json:"progress,omitempty"`

	Error    string         `json:"error,omitempty"`
	Cut      *databases.Cut `json:"cut,omitempty"`
	Restored *Restored      `json:"restored,omitempty"`
}

// stream is such an answer.
type stream struct{ http.ResponseWriter }

// send writes a message, and what is to follow it. It returns when ctx ends.
func (s stream) send(ctx context.Context, m message, follows func() error) error {
	control := http.NewResponseController(s.ResponseWriter)
	control.SetWriteDeadline(time.Now().Add(stallLimit))
	defer context.AfterFunc(ctx, func() { control.SetWriteDeadline(time.Now()) })()
	err := json.NewEncoder(s).Encode(m)
	if err == nil && follows != nil {
		err = follows()
	}
	if err == nil {
		err = control.Flush()
	}
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// receive is the other end.
func receive(r *bufio.Reader) (m message, err error) {
	line, err := r.ReadSlice('\n')
	if err == nil {
		err = json.Unmarshal(line, &m)
	}
	if err != nil {
		return m, errBrokenOff(err)
	}
	if m.Error != "" {
		return m, errors.New(m.Error)
	}
	return m, nil
}

// ErrBrokenOff is within the error for an answer that has not come to its end, as when the node has stopped.
var ErrBrokenOff = errors.New("the node's answer has broken off")

func errBrokenOff(err error) error {
	return fmt.Errorf("%w (%w): see its log", ErrBrokenOff, err)
}

// messageBytesMax bounds a line.
const messageBytesMax = 1 << 20

// long serves a request that has all data of the cluster in hand, for as long as it takes. The node waits for it when it closes.
func (n *Node) long(work func(ctx context.Context, body []byte, s stream) (message, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := n.mayHaveData(r); err != nil {
			fail(w, http.StatusUnauthorized, err)
			return
		}
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, adminBytesMax)) // from its end on the server notices a client that leaves
		if err != nil {
			fail(w, http.StatusBadRequest, err)
			return
		}
		select {
		case n.longRequests <- struct{}{}:
			defer func() { <-n.longRequests }()
		default:
			fail(w, http.StatusTooManyRequests, fmt.Errorf("this node is at %d backups and restores already: wait, or ask another", longRequestsMax))
			return
		}
		n.log.Info("request for the cluster's data", "path", r.URL.Path, "remote", r.RemoteAddr)
		last, err := work(r.Context(), body, stream{w})
		if err != nil {
			n.log.Warn("request for the cluster's data failed", "path", r.URL.Path, "err", err)
			last = message{Error: err.Error()}
		}
		_ = stream{w}.send(r.Context(), last, nil) // nobody is left to tell
	}
}

// mayHaveData adds to mayRequest, which lets everybody in where the node has no TLS. A page in a browser does not get the data
// then, and where rules ask SQL clients who they are, only a superuser does.
func (n *Node) mayHaveData(r *http.Request) error {
	if n.keeper != nil {
		return nil
	}
	if r.Header.Get("Origin") != "" {
		return errors.New("this request is not for browsers")
	}
	shared, err := n.sessions.Shared(r.Context())
	if err != nil || shared.Setting(settings.HBA) == "" {
		return err
	}
	user, password, given := r.BasicAuth()
	if !given {
		return errors.New("this cluster has rules in polyreme.hba: give a superuser in PGUSER and PGPASSWORD")
	}
	role, err := n.gate.ByPassword(r.Context(), shared, r.RemoteAddr, user, password)
	if err == nil && !role.Superuser {
		err = errors.New("permission denied")
	}
	return err
}

// sendPages sends all databases, with all that was acknowledged before.
func (n *Node) sendPages(ctx context.Context, _ []byte, s stream) (message, error) {
	first := message{Cluster: n.cluster.ClusterID(), Release: Version}
	for _, database := range append(n.store.Others(), 0) {
		first.Bytes += n.store.Size(database)
	}
	if err := s.send(ctx, first, nil); err != nil {
		return message{}, err
	}
	copier := n.store.NewCopier()
	defer copier.Close()
	cut, err := archiver.Copy(ctx, n.cluster, n.raftLog, copier, func(ctx context.Context, p databases.Pages) error {
		return s.send(ctx, message{Pages: true}, func() error { return archive.WritePages(s, p) })
	})
	return message{Cut: &cut}, err
}

// StoreBackup writes a node's answer to POST /backup/pages to an archive, as a full state that does not expire.
func StoreBackup(ctx context.Context, answer io.Reader, to string, options archive.Options, progress func(restore.Progress)) (*archive.State, error) {
	r := bufio.NewReaderSize(answer, messageBytesMax)
	first, err := receive(r)
	if err != nil {
		return nil, err
	}
	options.CheckPlace = checkArchivePlace
	a, err := archive.OpenOrBegin(ctx, first.Cluster, to, options)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	w := a.NewChain(ctx)
	defer w.Close()
	for done := int64(0); ; {
		m, err := receive(r)
		if err != nil {
			return nil, err
		} else if m.Cut != nil {
			state, err := w.Finish(*m.Cut, first.Release, 0)
			if err != nil {
				return nil, err
			}
			return state, a.Keep(ctx, state)
		}
		p, err := archive.ReadPages(r)
		if err != nil {
			return nil, errBrokenOff(err)
		}
		done += int64(len(p.Data))
		if err := w.Add(ctx, p); err != nil {
			return nil, err
		}
		progress(restore.Progress{Phase: "pages", Done: done, Total: max(done, first.Bytes)})
	}
}
