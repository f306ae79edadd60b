package settings

import (
	"slices"
	"testing"
)

// TestChanged: what a log entry carries makes the same state again.
func TestChanged(t *testing.T) {
	s := New()
	for _, p := range [][2]string{
		{"statement_timeout", "90s"},
		{"work_mem", "64MB"},
		{"application_name", "a = 'b'"},
		{"DateStyle", "German"},
		{"TimeZone", "Asia/Tokyo"},
		{"search_path", `"My Schema", public`},
		{"app.tenant", "7"},
		{"polyreme.workspace_mem", "1GB"},
		{"client_min_messages", "error"},
		{"extra_float_digits", "-3"},
		{"lock_timeout", "1min"},
		{"default_transaction_isolation", "serializable"},
	} {
		next, err := s.With(p[0], p[1])
		if err != nil {
			t.Fatal(err)
		}
		s = next
	}
	again, err := FromPairs(s.Changed())
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(s.Changed(), again.Changed()) {
		t.Errorf("got %v\nwant %v", again.Changed(), s.Changed())
	}
}

// A session starts from the settings of the cluster, with the records among them. No node would understand an entry that had one.
func TestChangedLeavesRecordsOut(t *testing.T) {
	s := New().Override(slotsRecord, "5").Override(archiveRecord, "1 /archive").Applying().Override("app.user", "7")
	if got := s.Changed(); !slices.Equal(got, []Pair{{"app.user", "7"}}) {
		t.Errorf("got %v", got)
	}
}
