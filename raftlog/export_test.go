package raftlog

import (
	"encoding/json"
	"errors"
	"testing"
	"time"
)

// MetaForTest is what the metadata of a log says.
type MetaForTest struct{ metaContent }

// Read reads the text of the file.
func (m *MetaForTest) Read(t *testing.T, text []byte) {
	t.Helper()
	var err error
	if m.metaContent, err = decodeMeta(text); err != nil {
		t.Fatal(err)
	}
}

// FirstMetaFormat returns the metadata as the first format had them, with the vote.
func FirstMetaFormat(t *testing.T, text, voted []byte) []byte {
	t.Helper()
	c, err1 := decodeMeta(text)
	v, err2 := decodeVote(voted)
	c.Format, c.Values = 1, map[string][]byte{}
	for i, key := range raftKeys {
		c.Values[key] = v[i]
	}
	content, err3 := json.Marshal(&c)
	text, err4 := json.Marshal(metaEnvelope{metaChecksum(content), content})
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		t.Fatal(err)
	}
	return text
}

// Watch runs a second watchdog until the log is closed. It looks at the log at each of the ticks.
func (s *Store) Watch(ticks <-chan time.Time) { s.watch(ticks) }
