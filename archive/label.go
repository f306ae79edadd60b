package archive

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"polyreme/archive/store"
)

const (
	labelName    = "polyreme-archive.json"
	keyVariables = "POLYREME_ARCHIVE_KEY or POLYREME_ARCHIVE_KEY_FILE"
)

var (
	// ErrNone is within the error about a place that has no archive, or has none any more.
	ErrNone = errors.New("there is no archive")
	// ErrReplaced is within the error about a place that has another archive than the expected one.
	ErrReplaced = errors.New("there is another archive")
)

// label says whose an archive is, and how to read it.
type label struct {
	Format  int    `json:"format"`
	Cluster string `json:"cluster"`
	ID      string `json:"id,omitempty"`         // random; release 0.2.0 wrote none
	Key     string `json:"key,omitempty"`        // its fingerprint
	Former  string `json:"former_key,omitempty"` // that of the key which some objects still have (rekey.go)
	// Promoted tells that a standby has taken the place of the cluster (succession.go).
	Promoted bool `json:"promoted,omitempty"`
}

func (l label) encode() []byte {
	data, _ := json.Marshal(l) // strings and numbers
	return append(data, '\n')
}

// Cluster returns the id of the cluster whose archive it is.
func (a *Archive) Cluster() string { return a.label.Cluster }

// ID tells the archive from others of the same cluster.
func (a *Archive) ID() string { return cmp.Or(a.label.ID, a.label.Cluster) }

// Notices say what Open has overlooked.
func (a *Archive) Notices() (all []string) {
	if a.ignoresKey { // who can write the store could have put it in the place of an encrypted one
		all = append(all, "the archive is not encrypted, so the key in the environment is not used")
	}
	if a.lacksLabel {
		all = append(all, fmt.Sprintf("the archive has lost its %s, and may have lost more", labelName))
	}
	return all
}

// Open opens an archive that exists, to read it. It also opens one that is not encrypted where the environment has a key, and one
// that has lost its label.
func Open(ctx context.Context, where string, o Options) (*Archive, error) {
	return open(where, o, func(a *Archive) error {
		err := a.readLabel(ctx)
		if !errors.Is(err, ErrNone) {
			return err
		}
		cluster, failure := a.writerOfStates(ctx)
		if cluster == "" {
			return cmp.Or(failure, err)
		}
		a.label, a.lacksLabel = label{Format: format, Cluster: cluster, Key: a.codec.keys().first()}, true
		return nil
	})
}

// OpenOwn opens the archive that a cluster has begun, to write to it. It must have the given id, unless that is "".
func OpenOwn(ctx context.Context, cluster, id, where string, o Options) (*Archive, error) {
	return open(where, o, func(a *Archive) error {
		if err := a.readOwnLabel(ctx, cluster); err != nil {
			return err
		}
		if id != "" && a.ID() != id {
			return fmt.Errorf("%w at %s than the one that this cluster has begun", ErrReplaced, where)
		}
		return nil
	})
}

// OpenOrBegin opens any archive of a cluster, to write to it. It begins one where there is nothing.
func OpenOrBegin(ctx context.Context, cluster, where string, o Options) (*Archive, error) {
	return open(where, o, func(a *Archive) error {
		err := a.readOwnLabel(ctx, cluster)
		if !errors.Is(err, ErrNone) {
			return err
		}
		if err := a.retry(ctx, func() error { return a.begin(ctx, cluster) }); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		return a.readOwnLabel(ctx, cluster) // which is that of a rival, if that was faster
	})
}

// fetchLabel reads the label that the place has now.
func (a *Archive) fetchLabel(ctx context.Context) (l label, err error) {
	data, err := a.store.Get(ctx, labelName)
	if errors.Is(err, fs.ErrNotExist) {
		return l, fmt.Errorf("%w at %s: it has no %s", ErrNone, a.location, labelName)
	} else if err != nil {
		return l, fmt.Errorf("open the archive at %s: %w", a.location, err)
	}
	if err := json.Unmarshal(data, &l); l.Format > format {
		return l, fmt.Errorf("the archive at %s has format %d, and this release knows up to %d: use a newer one", a.location, l.Format, format)
	} else if err != nil || l.Format < 1 || l.Cluster == "" {
		return l, fmt.Errorf("%s at %s is not the label of an archive", labelName, a.location)
	}
	a.promoted.Store(l.Promoted)
	return l, nil
}

// readLabel learns whose the archive is, and makes sure that the key fits.
func (a *Archive) readLabel(ctx context.Context) error {
	if err := a.retry(ctx, func() (err error) { a.label, err = a.fetchLabel(ctx); return err }); err != nil {
		return err
	}
	if a.label.Key == "" && len(a.codec.keys()) > 0 {
		a.ignoresKey = true
		a.codec.ring.Store(new(keyRing))
	}
	return a.checkKeys(a.label)
}

// checkKeys makes sure that the environment has the keys that a label names.
func (a *Archive) checkKeys(l label) error {
	switch {
	case a.codec.opens(l):
		return nil
	case len(a.codec.keys()) == 0:
		return fmt.Errorf("the archive at %s is encrypted: give its key in %s", a.location, keyVariables)
	case l.Former != "":
		return fmt.Errorf("the key of the archive at %s is being changed: give both keys in %s, each in a line", a.location, keyVariables)
	}
	return fmt.Errorf("the archive at %s is encrypted with another key than that in %s", a.location, keyVariables)
}

// readOwnLabel is readLabel for a writer. A writer with a key must not add plain objects that its operator takes for encrypted.
func (a *Archive) readOwnLabel(ctx context.Context, cluster string) error {
	switch err := a.readLabel(ctx); {
	case a.label.Cluster != "" && a.label.Cluster != cluster:
		return fmt.Errorf("the archive at %s is that of another cluster (%s, and this is %s): choose a new location", a.location, a.label.Cluster, cluster)
	case a.ignoresKey:
		return fmt.Errorf("the archive at %s is not encrypted, but there is a key in %s: leave that out, or choose a new location", a.location, keyVariables)
	default:
		return err
	}
}

// checkLabel makes sure that the place still has the archive that was opened. The mount point of a share that is not mounted
// looks like an empty directory, and an emptied place may have been given to another cluster.
func (a *Archive) checkLabel(ctx context.Context) error {
	_, err := a.currentLabel(ctx)
	return err
}

// currentLabel is checkLabel, and returns the label. Only its keys may have changed, and never to none.
func (a *Archive) currentLabel(ctx context.Context) (label, error) {
	switch l, err := a.fetchLabel(ctx); {
	case a.lacksLabel && errors.Is(err, ErrNone):
		return a.label, nil
	case errors.Is(err, ErrNone):
		return l, fmt.Errorf("%w: %w any more", store.ErrUnavailable, err)
	case err != nil:
		return l, err
	case l.Cluster != a.label.Cluster || l.ID != a.label.ID || (l.Key == "") != (a.label.Key == ""):
		return l, fmt.Errorf("%w at %s now, of cluster %s", ErrReplaced, a.location, l.Cluster)
	default:
		return l, a.checkKeys(l)
	}
}

// changeLabel writes the label anew.
func (a *Archive) changeLabel(ctx context.Context, change func(*label)) error {
	return a.retry(ctx, func() error {
		l, err := a.currentLabel(ctx)
		if err != nil {
			return err
		}
		change(&l)
		return a.store.Put(ctx, labelName, l.encode())
	})
}

// begin writes the label. Expiry will delete objects in the place, so it must be empty, or an archive of this cluster that has
// lost nothing but its label.
func (a *Archive) begin(ctx context.Context, cluster string) error {
	a.label = label{Format: format, Cluster: cluster, ID: randomName(), Key: a.codec.keys().first()}
	for o, err := range a.store.List(ctx, "", "") {
		if err != nil {
			return fmt.Errorf("open the archive at %s: %w", a.location, err)
		}
		if strings.HasPrefix(o.Name, labelName) || o.Name == "lost+found" {
			continue
		}
		if _, err := a.fetchLabel(ctx); !errors.Is(err, ErrNone) { // a rival has begun meanwhile
			return cmp.Or(err, fs.ErrExist)
		}
		if writer, err := a.writerOfStates(ctx); writer != cluster {
			return cmp.Or(err, fmt.Errorf("%s holds other files (%s) but no archive: choose an empty place", a.location, o.Name))
		}
		break
	}
	if err := a.store.Create(ctx, labelName, a.label.encode()); err != nil {
		return fmt.Errorf("begin an archive at %s: %w", a.location, err)
	}
	return nil
}

// writerOfStates returns the cluster that has written the oldest state in a place without a label. It is "" if there is no state,
// or if the key does not open that.
func (a *Archive) writerOfStates(ctx context.Context) (cluster string, _ error) {
	for o, err := range a.store.List(ctx, stateFolder, "") {
		if errors.Is(err, store.ErrUnavailable) {
			return "", err
		}
		if _, ours := parseName(stateFolder, o); !ours {
			continue
		}
		data, err := a.store.Get(ctx, o.Name)
		if err != nil {
			return "", err
		}
		body, _ := a.codec.body(data) // nil has no identity
		identity, _, _ := bytes.Cut(body, []byte("\n"))
		if cluster, named := strings.CutSuffix(string(identity), " "+o.Name); named {
			return cluster, nil
		}
		break
	}
	return "", nil
}
