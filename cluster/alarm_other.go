//go:build !linux

package cluster

import "time"

// alarm ends a wait on time, or earlier when it is rung. One goroutine waits; any may ring.
type alarm struct {
	rung chan struct{} // capacity 1
}

func newAlarm() *alarm { return &alarm{make(chan struct{}, 1)} }

func (a *alarm) wait(limit time.Duration) {
	select {
	case <-a.rung:
	case <-time.After(limit):
	}
}

func (a *alarm) ring() {
	select {
	case a.rung <- struct{}{}:
	default:
	}
}

func (a *alarm) close() {}
