// Package pgerr is the one error that a client sees: PostgreSQL's ErrorResponse
// fields with a SQLSTATE. It is made where the fact is known and carried
// unchanged to the wire.
//
// https://www.postgresql.org/docs/15/protocol-error-fields.html
package pgerr

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
)

// Error is a client-visible error. Code is the five-character SQLSTATE.
type Error struct {
	Severity string // "" means ERROR; FATAL ends the connection
	Code     string
	Message  string
	Detail   string
	Hint     string
	Position int // 1-based, in characters, into the statement's text; 0 unknown
	Where    string

	// InternalPosition is one in InternalQuery, which a function ran.
	InternalPosition int
	InternalQuery    string

	Schema     string
	Table      string
	Column     string
	DataType   string
	Constraint string
	Routine    string // of PostgreSQL's source, for the few errors that clients know by it

	// Notices are those of a statement that has failed while it was planned. The session sends them before the error.
	Notices []*Error

	// Row tells, on this node, which of the rows of a COPY FROM has failed. It counts from 1; 0 is unknown.
	Row int

	// Cause is for the node's log, of an internal error: SQLite's message, or the stack of a panic.
	Cause string

	// Callers are the program counters at which New was called, on this node.
	Callers [3]uintptr
}

// Error gives the message with its SQLSTATE.
func (e *Error) Error() string { return e.Message + " (SQLSTATE " + e.Code + ")" }

// New returns an error with the SQLSTATE code and the formatted message.
func New(code, format string, args ...any) *Error {
	e := &Error{Code: code, Message: format}
	if len(args) > 0 {
		e.Message = fmt.Sprintf(format, args...)
	}
	runtime.Callers(2, e.Callers[:])
	return e
}

// Location tells where in our source the error was made; of one that came through the log, where it is sent.
func (e *Error) Location() (file string, line int, routine string) {
	callers := e.Callers
	if callers[0] == 0 {
		runtime.Callers(2, callers[:])
	}
	for frames := runtime.CallersFrames(callers[:]); ; {
		f, more := frames.Next()
		_, routine, _ = strings.Cut(filepath.Base(f.Function), ".")
		if !more || routine != "Unsupported" && !strings.HasSuffix(routine, ".Failf") && !strings.HasSuffix(routine, ".failf") {
			return filepath.Base(f.File), f.Line, cmp.Or(e.Routine, routine)
		}
	}
}

// Unsupported returns 0A000 for a feature that Polyreme does not have.
func Unsupported(format string, args ...any) *Error {
	e := New(FeatureNotSupported, format, args...)
	e.Hint = "See docs/compatibility.md for what Polyreme supports."
	return e
}

// WithDetail returns a copy of e with the detail set.
func (e *Error) WithDetail(format string, args ...any) *Error {
	c := *e
	c.Detail = fmt.Sprintf(format, args...)
	return &c
}

// WithHint returns a copy of e with the hint set.
func (e *Error) WithHint(format string, args ...any) *Error {
	c := *e
	c.Hint = fmt.Sprintf(format, args...)
	return &c
}

// At returns a copy of e with the position set, unless it already has one.
func (e *Error) At(position int) *Error {
	if e.Position != 0 {
		return e
	}
	c := *e
	c.Position = position
	return &c
}

// AtRow gives a Row to an error that the data has caused, or a trigger has raised. Others stay as they are.
func AtRow(err error, row int) error {
	var e *Error
	if !errors.As(err, &e) || !strings.HasPrefix(e.Code, "2") && !strings.HasPrefix(e.Code, "P") {
		return err
	}
	at := *e
	at.Row = row
	return &at
}

// From returns the client-visible error within err, or an internal error
// (XX000) with err's text.
func From(err error) *Error {
	var e *Error
	if errors.As(err, &e) {
		return e
	}
	return &Error{Code: InternalError, Message: err.Error()}
}

// Code returns the SQLSTATE within err, or "" where it has none.
func Code(err error) string {
	var e *Error
	if errors.As(err, &e) {
		return e.Code
	}
	return ""
}
