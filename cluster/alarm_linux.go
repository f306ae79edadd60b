package cluster

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// alarm ends a wait of some microseconds on time, or earlier when it is rung. Go's timers are too coarse for that: a
// process that is idle sleeps in whole milliseconds. This is a timerfd, which Go waits for as for a socket.
//
// One goroutine sets it and waits; any may ring it.
type alarm struct {
	fd   int
	file *os.File // nil where the system had none to give: nobody waits then
}

func newAlarm() *alarm {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return &alarm{}
	}
	return &alarm{fd, os.NewFile(uintptr(fd), "alarm")}
}

// wait returns after a time, which is more than 0, or when the alarm has been rung since the last wait.
func (a *alarm) wait(limit time.Duration) {
	if a.file == nil || unix.TimerfdSettime(a.fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(limit))}, nil) != nil {
		return
	}
	var expirations [8]byte
	if _, err := a.file.Read(expirations[:]); err != nil { // rung: it is not to wake a thread for nothing
		unix.TimerfdSettime(a.fd, 0, &unix.ItimerSpec{}, nil)
		a.file.SetReadDeadline(time.Time{})
	}
}

func (a *alarm) ring() { a.file.SetReadDeadline(time.Unix(1, 0)) }

func (a *alarm) close() { a.file.Close() }
