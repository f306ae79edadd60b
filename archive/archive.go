package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"polyreme/archive/location"
	"polyreme/archive/store"
)

const (
	format    = 1
	labelName = "polyreme-archive.json"
)

// ErrDamaged is within the error about an object that is missing, or is not what was written.
var ErrDamaged = errors.New("the archive is damaged")

// ErrNone is within the error of Open for a place without an archive.
var ErrNone = errors.New("there is no archive")

func damaged(name, how string) error { return fmt.Errorf("%w: %s %s", ErrDamaged, name, how) }

// Options say how to reach an archive. The zero value takes credentials and key from the environment of the process.
type Options struct {
	store.Options
	// Wrap, if set, puts something around the store: it counts requests, or makes them fail in a test.
	Wrap func(store.Store) store.Store
}

// Archive is an open archive. Its methods may be called from any goroutine.
type Archive struct {
	location string
	store    store.Store
	label    label
	codec    *codec
}

// label says whose an archive is, and how to read it.
type label struct {
	Format  int    `json:"format"`
	Cluster string `json:"cluster"`
	Key     string `json:"key,omitempty"` // its fingerprint
}

// Open opens an archive that exists, to read it.
func Open(ctx context.Context, where string, o Options) (*Archive, error) {
	return open(where, o, func(a *Archive) error {
		err := a.readLabel(ctx)
		if errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%w at %s: it has no %s", ErrNone, where, labelName)
		}
		return err
	})
}

// OpenFor opens the archive of a cluster, to write to it. It begins one where there is nothing.
func OpenFor(ctx context.Context, cluster, where string, o Options) (*Archive, error) {
	return open(where, o, func(a *Archive) error {
		err := a.readLabel(ctx)
		if errors.Is(err, fs.ErrNotExist) {
			return a.begin(ctx, cluster)
		}
		if err == nil && a.label.Cluster != cluster {
			return fmt.Errorf("the archive at %s is that of another cluster (%s, and this is %s): choose a new location", where, a.label.Cluster, cluster)
		}
		return err
	})
}

func open(where string, o Options, label func(*Archive) error) (*Archive, error) {
	if o.Getenv == nil {
		o.Getenv = os.Getenv
	}
	l, err := location.Parse(where)
	if err != nil {
		return nil, err
	}
	a := &Archive{location: where}
	if a.codec, err = newCodec(o.Getenv); err != nil {
		return nil, err
	}
	if a.store, err = store.Open(l, o.Options); err != nil {
		return nil, err
	}
	if o.Wrap != nil {
		a.store = o.Wrap(a.store)
	}
	if err := label(a); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

func (a *Archive) readLabel(ctx context.Context) error {
	data, err := a.store.Get(ctx, labelName)
	if err != nil {
		return fmt.Errorf("open the archive at %s: %w", a.location, err)
	}
	const how = "POLYREME_ARCHIVE_KEY or POLYREME_ARCHIVE_KEY_FILE"
	switch key, err := a.codec.key.fingerprint(), json.Unmarshal(data, &a.label); {
	case a.label.Format > format:
		return fmt.Errorf("the archive at %s has format %d, and this release knows up to %d: use a newer one", a.location, a.label.Format, format)
	case err != nil || a.label.Format < 1 || a.label.Cluster == "":
		return damaged(labelName, "is no label")
	case key == a.label.Key:
		return nil
	case key == "":
		return fmt.Errorf("the archive at %s is encrypted: give its key in %s", a.location, how)
	case a.label.Key == "":
		return fmt.Errorf("the archive at %s is not encrypted, but there is a key in %s: leave that out, or choose a new location", a.location, how)
	default:
		return fmt.Errorf("the archive at %s is encrypted with another key than that in %s", a.location, how)
	}
}

// begin makes an archive of an empty place. Expiry will delete objects there, so it must have no others.
func (a *Archive) begin(ctx context.Context, cluster string) error {
	for o, err := range a.store.List(ctx, "", "") {
		if err != nil {
			return fmt.Errorf("open the archive at %s: %w", a.location, err)
		}
		if !strings.HasPrefix(o.Name, labelName) && o.Name != "lost+found" {
			return fmt.Errorf("%s holds other files (%s) but no archive: choose an empty place", a.location, o.Name)
		}
	}
	a.label = label{format, cluster, a.codec.key.fingerprint()}
	data, _ := json.Marshal(a.label) // strings and numbers
	if err := a.store.Put(ctx, labelName, append(data, '\n')); err != nil {
		return fmt.Errorf("begin an archive at %s: %w", a.location, err)
	}
	return nil
}

// Close lets go of the store.
func (a *Archive) Close() { a.store.Close() }

// Cluster returns the id of the cluster whose archive it is.
func (a *Archive) Cluster() string { return a.label.Cluster }

// put writes an object whose content is some parts, and returns the bytes that it takes.
func (a *Archive) put(ctx context.Context, name string, parts ...[]byte) (int64, error) {
	data, err := a.codec.seal(a.identity(name), parts...)
	if err == nil {
		err = a.store.Put(ctx, name, data)
	}
	if err != nil {
		return 0, fmt.Errorf("write %s: %w", name, err)
	}
	return int64(len(data)), nil
}

// get returns the content of an object.
func (a *Archive) get(ctx context.Context, name string) ([]byte, error) {
	data, err := a.store.Get(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, damaged(name, "is missing")
	} else if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	content, err := a.codec.unseal(a.identity(name), data)
	if err != nil {
		return nil, damaged(name, err.Error())
	}
	return content, nil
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
