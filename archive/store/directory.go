package store

import (
	"context"
	"errors"
	"io/fs"
	"iter"
	"os"
	"path/filepath"

	"polyreme/raftlog/durable"
)

// directory has a file for each object, which only its owner may read. A Put that is killed leaves a file behind whose
// name is that of the object, a dot and some digits.
type directory struct {
	root      string
	checkRoom func(dir string, bytes int64) error // may be nil
}

func (d directory) Put(ctx context.Context, name string, data []byte) error {
	path := filepath.Join(d.root, name)
	if err := errors.Join(ctx.Err(), makeDir(filepath.Dir(path))); err != nil {
		return err
	}
	if d.checkRoom != nil {
		if err := d.checkRoom(d.root, int64(len(data))); err != nil {
			return err
		}
	}
	return durable.WriteFile(path, data)
}

// makeDir is os.MkdirAll, durably.
func makeDir(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := makeDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return durable.SyncDir(filepath.Dir(dir))
}

func (d directory) Get(ctx context.Context, name string) ([]byte, error) {
	path := filepath.Join(d.root, name)
	info, err := os.Stat(path)
	if err := errors.Join(ctx.Err(), err); err != nil {
		return nil, err
	}
	if info.Size() > ObjectBytesMax {
		return nil, errTooLarge
	}
	return os.ReadFile(path)
}

func (d directory) List(_ context.Context, folder, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		entries, err := os.ReadDir(filepath.Join(d.root, folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			yield(Object{}, err)
			return
		}
		for _, e := range entries {
			if folder+e.Name() <= after {
				continue
			}
			switch info, err := e.Info(); {
			case errors.Is(err, fs.ErrNotExist): // any more
			case err != nil:
				yield(Object{}, err)
				return
			case !yield(Object{folder + e.Name(), info.Size(), info.ModTime()}, nil):
				return
			}
		}
	}
}

func (d directory) Delete(ctx context.Context, name string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(d.root, name)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (directory) Close() {}
