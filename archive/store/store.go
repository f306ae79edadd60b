// Package store keeps named objects in a directory or in an S3 bucket. It knows nothing of what is in them.
package store

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"polyreme/archive/location"
)

// ObjectBytesMax bounds an object. It is far below the size from which S3 needs an upload in parts.
const ObjectBytesMax = 64 << 20

var errTooLarge = fmt.Errorf("it is larger than %d MB", ObjectBytesMax>>20)

// ErrUnavailable is within the error of a request that may succeed when it is made again: the store is busy, cannot be
// reached, or is silent. A Store does not try again by itself.
var ErrUnavailable = errors.New("the store is unavailable")

func unavailable(err error) error { return fmt.Errorf("%w: %w", ErrUnavailable, err) }

// Store is a place for objects. A name is FILE or FOLDER/FILE. Its methods may be called from any goroutine.
type Store interface {
	// Create makes the first object, and the place itself if need be. Of several callers with the same name one succeeds,
	// and the others get an error that is fs.ErrExist.
	Create(ctx context.Context, name string, data []byte) error
	// Put makes an object durable, whole or not at all. It does not make the place.
	Put(ctx context.Context, name string, data []byte) error
	// Get returns an object, or an error that is fs.ErrNotExist.
	Get(ctx context.Context, name string) ([]byte, error)
	// List gives the objects of a folder ("FOLDER/") whose names come after a text, in the order of their names. Those
	// of "" include the folders. An error is the last that it gives.
	List(ctx context.Context, folder, after string) iter.Seq2[Object, error]
	// Delete removes an object, if it is there.
	Delete(ctx context.Context, name string) error
	// Close ends the connections that are kept.
	Close()
}

// Object is what a listing says of one.
type Object struct {
	Name    string
	Bytes   int64
	Written time.Time
}

// Options say how to reach a store.
type Options struct {
	// Getenv has the credentials of S3, and its default region, endpoint and CA.
	Getenv func(string) string
	// Role, if set, may name another source of the credentials. Without it no other server is asked for them.
	Role *Role
	// CheckRoom, if set, can refuse to write some bytes to a directory.
	CheckRoom func(dir string, bytes int64) error
	// CheckPlace, if set, can refuse a directory as the place of a first object.
	CheckPlace func(dir string) error
}

// Open returns the store at a location. It makes no request.
func Open(l location.Location, o Options) (Store, error) {
	if l.Dir != "" {
		return directory{l.Dir, o}, nil
	}
	return openBucket(l, o.Getenv, o.Role)
}
