package querystats

import (
	"slices"
	"strings"
	"testing"
)

func TestTheFrequentStay(t *testing.T) {
	for _, text := range []string{"", strings.Repeat("x", TextBytesMax)} {
		var table Table
		for id := range int64(2 * entriesMax) {
			table.Add(Call(Key{Query: -1}, text, 1, 1))
			table.Add(Call(Key{Query: id}, text, 1, 1))
		}
		c := table.Counts()
		if n := len(c.Entries); n > entriesMax || n*len(text) > textsBytesMax || c.Evicted == 0 {
			t.Errorf("%d entries after %d evictions", n, c.Evicted)
		}
		if !slices.ContainsFunc(c.Entries, func(e Entry) bool { return e.Calls == 2*entriesMax }) {
			t.Error("calls of the frequent one are lost")
		}
	}
}
