package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync/atomic"
	"time"

	"polyreme/archive/location"
	"polyreme/archive/store"
)

const format = 1

// The pauses before a request is made again.
const (
	retryPauseMin = 100 * time.Millisecond
	retryPauseMax = 5 * time.Second
)

// ErrDamaged is within the error about an object that is missing, or is not what was written.
var ErrDamaged = errors.New("the archive is damaged")

// Damage is such an error.
type Damage struct {
	Object string // its name, or the description of a part of the log that is missing
	How    string // follows the name in a sentence

	absent bool // the store has answered that it has no such object
}

func (d *Damage) Error() string { return fmt.Sprintf("%v: %s %s", ErrDamaged, d.Object, d.How) }

// Unwrap returns ErrDamaged.
func (d *Damage) Unwrap() error { return ErrDamaged }

func damaged(name, how string) error { return &Damage{Object: name, How: how} }

// Options say how to reach an archive. The zero value takes credentials and key from the environment of the process, and
// makes each request once.
type Options struct {
	store.Options
	// Patience is for how long a request is made again while the store is unavailable.
	Patience time.Duration
	// Retrying, if set, is told why a request will be made again. Several goroutines may call it.
	Retrying func(error)
	// Watchdog, if set, is shared by all who open the same place again and again.
	Watchdog *store.Watchdog
	// Wrap, if set, puts something around the store: it counts requests, or makes them fail in a test.
	Wrap func(store.Store) store.Store
}

// Archive is an open archive. Its methods may be called from any goroutine.
type Archive struct {
	location string
	store    store.Store
	label    label
	codec    *codec
	patience time.Duration
	retrying func(error)
	promoted *atomic.Bool // is label.Promoted, as it was read last

	ignoresKey bool // the environment has a key, and the archive is not encrypted
	lacksLabel bool // its label is lost, and what that said is taken from a state
}

// open reaches the store, and has withLabel read or write the label.
func open(where string, o Options, withLabel func(*Archive) error) (*Archive, error) {
	if o.Getenv == nil {
		o.Getenv = os.Getenv
	}
	if o.Watchdog == nil {
		o.Watchdog = new(store.Watchdog)
	}
	l, err := location.Parse(where)
	if err != nil {
		return nil, err
	}
	a := &Archive{location: where, patience: o.Patience, retrying: o.Retrying, promoted: new(atomic.Bool)}
	if a.codec, err = newCodec(o.Getenv); err != nil {
		return nil, err
	}
	if a.store, err = store.Open(l, o.Options); err != nil {
		return nil, err
	}
	if o.Wrap != nil {
		a.store = o.Wrap(a.store)
	}
	a.store = o.Watchdog.Watch(a.store)
	if err := withLabel(a); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

// Close lets go of the store.
func (a *Archive) Close() { a.store.Close() }

// WithPatience returns the same archive with another Options.Patience. Closing either closes both.
func (a *Archive) WithPatience(patience time.Duration) *Archive {
	other := *a
	other.patience = patience
	return &other
}

// retry makes some requests until they succeed, fail for good, or the store has been unavailable for the archive's patience.
func (a *Archive) retry(ctx context.Context, requests func() error) error {
	for began, pause := time.Now(), retryPauseMin; ; pause = min(2*pause, retryPauseMax) {
		err := requests()
		if !errors.Is(err, store.ErrUnavailable) || time.Since(began)+pause > a.patience {
			return err
		}
		if a.retrying != nil {
			a.retrying(err)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return err
		}
	}
}

// put writes an object whose content is some parts, and returns the bytes that it takes.
func (a *Archive) put(ctx context.Context, name string, parts ...[]byte) (int64, error) {
	return a.write(ctx, name, a.codec.frame(a.identity(name), parts...))
}

// write seals an object with the key that the label names, and stores it. While there are several keys, the label may change
// during the write (rekey.go), so it is looked at again afterwards.
func (a *Archive) write(ctx context.Context, name string, framed []byte) (size int64, _ error) {
	err := a.retry(ctx, func() error {
		for key, written := "", false; !written || len(a.codec.keys()) > 1; written = true {
			l, err := a.currentLabel(ctx)
			if err != nil || written && l.Key == key {
				return err
			}
			data, err := a.codec.seal(framed, l.Key)
			if err == nil {
				err = a.store.Put(ctx, name, data)
			}
			if key, size = l.Key, int64(len(data)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("write %s: %w", name, err)
	}
	return size, nil
}

// get returns the content of an object.
func (a *Archive) get(ctx context.Context, name string) ([]byte, error) {
	return a.read(ctx, name, func(data []byte) ([]byte, error) { return a.codec.unseal(a.identity(name), data) })
}

// read returns what open makes of an object. It speaks of damage only while the place still has the archive's label.
func (a *Archive) read(ctx context.Context, name string, open func(data []byte) ([]byte, error)) (content []byte, err error) {
	err = a.retry(ctx, func() error {
		data, err := a.store.Get(ctx, name)
		absent := errors.Is(err, fs.ErrNotExist)
		if absent {
			err = errors.New("is missing")
		} else if err != nil {
			return fmt.Errorf("read %s: %w", name, err)
		} else if content, err = open(data); err == nil {
			return nil
		}
		if gone := a.checkLabel(ctx); gone != nil {
			return fmt.Errorf("read %s: %w", name, gone)
		}
		if !absent { // The look at the label may have brought a new key.
			if content, err = open(data); err == nil {
				return nil
			}
		}
		return &Damage{Object: name, How: err.Error(), absent: absent}
	})
	return content, err
}

// remove removes some objects, if they are there.
func (a *Archive) remove(ctx context.Context, names []string) error {
	return inOrder(ctx, names, func(ctx context.Context, name string) (struct{}, error) {
		if err := a.retry(ctx, func() error { return a.store.Delete(ctx, name) }); err != nil {
			return struct{}{}, fmt.Errorf("%s cannot be removed: %w", name, err)
		}
		return struct{}{}, nil
	}, func(string, struct{}) error { return nil })
}

// identity binds an object to its place: one that is renamed, or brought from another archive, is not read.
func (a *Archive) identity(name string) string { return a.label.Cluster + " " + name + "\n" }

func (a *Archive) putJSON(ctx context.Context, name string, v any) error {
	content, err := json.Marshal(v)
	if err == nil {
		_, err = a.put(ctx, name, content)
	}
	return err
}

func (a *Archive) getJSON(ctx context.Context, name string, v any) error {
	content, err := a.get(ctx, name)
	if err == nil && json.Unmarshal(content, v) != nil {
		return damaged(name, "is malformed")
	}
	return err
}

// Probe writes a small object for a node, which shows that the node could write the archive.
func (a *Archive) Probe(ctx context.Context, node string) error {
	_, err := a.put(ctx, probeFolder+node, []byte(node))
	return err
}
