package random

import (
	"os"
	"strings"
	"testing"
)

// knownCramped has the schedules of themes that have other answers with little memory than with the usual, each with its first difference.
const knownCramped = "testdata/known/cramped.txt"

// readPinned returns the differences of a file by the names of their schedules. Its lines are "NAME: DIFFERENCE", or comments.
func readPinned(t *testing.T, file string) map[string]string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	pinned := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if name, difference, ok := strings.Cut(strings.TrimSpace(line), ": "); ok && line[0] != '#' {
			pinned[name] = difference
		}
	}
	return pinned
}

// pin returns a divergence as such a file has it.
func (d divergence) pin() string {
	return strings.Join(strings.Fields(strings.Join(d.lines, " ")), " ")
}

// compareCramped compares the transcript of a schedule with little memory to the usual one. pinned is its known difference, or "".
func compareCramped(t *testing.T, name, cramped, usual, pinned string) {
	if cramped == usual && pinned != "" {
		t.Errorf("%s no longer differs with little memory: take it out of %s", name, knownCramped)
	} else if d := diverge(cramped, usual); cramped != usual && d.pin() != pinned {
		t.Errorf("%s, with little memory here and the usual there:\n%v", name, d)
	}
}
