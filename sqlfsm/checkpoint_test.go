package sqlfsm

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowCheckpointHoldsTheWriterBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &Store{config: Config{CheckpointBytes: 1 << 20, LogBytesMax: 1 << 30}}
		c := &checkpointer{store: store, requests: make(chan request), quit: make(chan struct{})} // nobody answers
		time.AfterFunc(time.Minute, func() { close(c.quit) })
		began := time.Now()
		if c.grown(100 << 20); time.Since(began) != holdTimeMax {
			t.Errorf("the writer waited for %v, want %v", time.Since(began), holdTimeMax)
		}
		if c.grown(2 << 30); time.Since(began) != time.Minute {
			t.Errorf("the writer went on after %v with a log that is too large", time.Since(began))
		}
	})
}
