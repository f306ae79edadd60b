package scripts

import (
	"testing"
	"testing/fstest"
)

func TestOnlyAUsedLibraryCounts(t *testing.T) {
	for script, want := range map[string]bool{"CREATE TABLE t ()": false, "CREATE FUNCTION f() RETURNS int AS 'MODULE_PATHNAME' LANGUAGE c": true} {
		p, err := Open(fstest.MapFS{
			"x.control": {Data: []byte("default_version = '1'\nmodule_pathname = '$libdir/x'")},
			"x--1.sql":  {Data: []byte(script)},
		}, "x")
		if err != nil || p.LoadsCode != want {
			t.Errorf("%s: %+v, %v", script, p, err)
		}
	}
}
