package memory

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestCgroupLimit(t *testing.T) {
	for groups, want := range map[string]int64{"0::/pod/node\n": 700, "0::/\n": math.MaxInt64, "5:cpu:/pod\n4:memory:/hidden\n": 500, "": math.MaxInt64} {
		got := cgroupLimit(fstest.MapFS{
			"proc/self/cgroup":                           {Data: []byte(groups)},
			"sys/fs/cgroup/pod/memory.max":               {Data: []byte("700\n")},
			"sys/fs/cgroup/pod/node/memory.max":          {Data: []byte("max\n")},
			"sys/fs/cgroup/memory/memory.limit_in_bytes": {Data: []byte("500\n")},
		})
		if got != want {
			t.Errorf("%q gives %d, want %d", groups, got, want)
		}
	}
}
