package durable

import (
	"io"
	"os"
	"time"
)

const (
	// behindBytes is how much a Behind lets gather.
	behindBytes = 1 << 20
	// FreedBytes is how much of a file is freed at once. A disk that is told of free blocks does nothing else meanwhile.
	FreedBytes = 8 << 20
)

// Behind has the disk take what is written to a file while more comes, so that no sync of the log finds much of it in its way.
type Behind struct{ bytes int }

// Wrote follows each write. Its error is that of an earlier one, and no sync repeats it.
func (b *Behind) Wrote(fd uintptr, bytes int) error {
	if b.bytes += bytes; b.bytes < behindBytes {
		return nil
	}
	b.bytes = 0
	return writeBehind(fd)
}

// Writer writes to a file with a Behind.
func Writer(file *os.File) io.Writer { return WriterThrough(file, file) }

// WriterThrough is Writer for bytes that reach the file through another writer.
func WriterThrough(file *os.File, through io.Writer) io.Writer {
	return &writer{file: file, through: through}
}

type writer struct {
	file    *os.File
	through io.Writer
	Behind
}

func (w *writer) Write(p []byte) (int, error) {
	n, err := w.through.Write(p)
	if err != nil {
		return n, err
	}
	return n, w.Wrote(w.file.Fd(), n)
}

// Shorten has truncate take a file from one length to another in steps, and leaves the disk to others for half of the time.
func Shorten(from, to int64, truncate func(length int64) error) error {
	for {
		began := time.Now()
		from = max(to, from-FreedBytes)
		if err := truncate(from); err != nil || from == to {
			return err
		}
		time.Sleep(time.Since(began))
	}
}

// Remove removes one of many files, and then leaves the disk to others for as long as that has taken.
func Remove(path string) error {
	began := time.Now()
	err := os.Remove(path)
	time.Sleep(time.Since(began))
	return err
}
