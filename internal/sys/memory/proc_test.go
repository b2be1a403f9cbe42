package memory

import (
	"testing"
	"testing/fstest"
)

func TestAvailable(t *testing.T) {
	type files = map[string]string
	const machine = "MemTotal:  9000 kB\nMemAvailable:    4000 kB\n"
	for _, c := range []struct {
		name  string
		files files
		want  int64
	}{
		{"nothing is known", nil, unlimited},
		{"a machine", files{
			"proc/meminfo": machine, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "max\n",
			"proc/self/limits": "Max address space   unlimited   unlimited   bytes\n",
		}, 4000 << 10},
		{"the parent of a group, with cached files", files{
			"proc/meminfo": machine, "proc/self/cgroup": "0::/a/b\n",
			"sys/fs/cgroup/a/b/memory.max":   "5000\n",
			"sys/fs/cgroup/a/memory.max":     "1000\n",
			"sys/fs/cgroup/a/memory.current": "900\n",
			"sys/fs/cgroup/a/memory.stat":    "anon 600\ninactive_file 200\nactive_file 100\n",
		}, 400},
		{"version 1 in a container", files{
			"proc/meminfo": machine, "proc/self/cgroup": "5:cpu:/\n4:memory:/docker/abc\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "1000\n",
			"sys/fs/cgroup/memory/memory.usage_in_bytes": "700\n",
			"sys/fs/cgroup/memory/memory.stat":           "inactive_file 1\ntotal_inactive_file 200\n",
		}, 500},
		{"version 1 without a limit", files{
			"proc/meminfo": machine, "proc/self/cgroup": "4:memory:/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
		}, 4000 << 10},
		{"an address space", files{
			"proc/self/limits": "Max address space   1073741824   unlimited   bytes\n",
			"proc/self/status": "VmSize:\t  524288 kB\n",
		}, 384 << 20},
	} {
		root := fstest.MapFS{}
		for name, text := range c.files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := availableIn(root, 0); got != c.want {
			t.Errorf("%s: %d bytes are available, not %d", c.name, got, c.want)
		}
	}
}

func TestReleasedMemoryCountsOnlyForAddresses(t *testing.T) {
	root := fstest.MapFS{
		"proc/meminfo":     {Data: []byte("MemAvailable: 4000 kB\n")},
		"proc/self/limits": {Data: []byte("Max data size   2048   unlimited   bytes\n")},
		"proc/self/status": {Data: []byte("VmData:\t  1 kB\n")},
	}
	for reusable, want := range map[int64]int64{0: 1024, 500: 1524, 1 << 30: 4000 << 10} {
		if got := availableIn(root, reusable); got != want {
			t.Errorf("with %d released bytes, %d are available, not %d", reusable, got, want)
		}
	}
}

func TestTheMachineIsALimit(t *testing.T) {
	if available() == unlimited {
		t.Skip("this system does not say how much memory it has")
	}
	m := New(new(int64))
	if !m.Allows(20<<20) || m.Allows(1<<50) {
		t.Errorf("the limit is %d bytes", m.Bytes())
	}
}
