package session

import (
	"testing"

	"polyreme/pgsql/builtin"
)

// TestListed: the session serves what is left to it.
func TestListed(t *testing.T) {
	for _, function := range builtin.Listed() {
		if lists[function] == nil && fallibleLists[function] == nil {
			t.Errorf("nothing makes the rows of %s", function)
		}
	}
	if len(lists)+len(fallibleLists) != len(builtin.Listed()) {
		t.Error("the session makes rows that nobody asks for")
	}
}
