package memory

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
)

// unlimited is more memory than any machine has.
const unlimited = 1 << 60

// procStatus returns a size in bytes from Linux's status file of this process, or 0.
func procStatus(name string) int64 {
	kB, _ := number(os.DirFS("/"), "proc/self/status", name+":")
	return kB << 10
}

// availableIn returns the number of bytes that this process can still get, according to the files of Linux:
// from the machine without swapping, from its control groups, and within its limits (ulimit -v and -d).
// These limits also count memory that the process has released but keeps mapped. reusable is how much of it the caller can use.
func availableIn(root fs.FS, reusable int64) int64 {
	left := int64(unlimited)
	if kB, ok := number(root, "proc/meminfo", "MemAvailable:"); ok {
		left = kB << 10
	}
	if limit, ok := number(root, "proc/self/limits", "Max address space"); ok {
		const arenas = 128 << 20 // the Go runtime reserves addresses in large pieces
		kB, _ := number(root, "proc/self/status", "VmSize:")
		left = min(left, limit-kB<<10-arenas+reusable)
	}
	if limit, ok := number(root, "proc/self/limits", "Max data size"); ok {
		kB, _ := number(root, "proc/self/status", "VmData:")
		left = min(left, limit-kB<<10+reusable)
	}
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		switch {
		case controllers == "":
			v2 := cgroups{"sys/fs/cgroup", "memory.max", "memory.current", ""}
			left = min(left, v2.available(root, group))
		case slices.Contains(strings.Split(controllers, ","), "memory"):
			v1 := cgroups{"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"}
			left = min(left, v1.available(root, group))
		}
	}
	return left
}

// cgroups contains the names of the files of one version of control groups.
type cgroups struct {
	mount, limit, usage string
	total               string // the prefix of the lines in memory.stat that include subgroups
}

// available returns the least memory that a group or one of its ancestors has left. In a container, only
// the root can exist, which is then the container's group.
func (c cgroups) available(root fs.FS, group string) int64 {
	left := int64(unlimited)
	for group = path.Join("/", group); ; group = path.Dir(group) {
		folder := path.Join(c.mount, group) + "/"
		if limit, ok := number(root, folder+c.limit, ""); ok && limit < unlimited {
			usage, _ := number(root, folder+c.usage, "")
			// The usage includes cached files, which the kernel drops when memory is short.
			active, _ := number(root, folder+"memory.stat", c.total+"active_file ")
			inactive, _ := number(root, folder+"memory.stat", c.total+"inactive_file ")
			left = min(left, limit-max(0, usage-active-inactive))
		}
		if group == "/" {
			return left
		}
	}
}

// number returns the number after a prefix, in the first line of a file that has this prefix.
func number(root fs.FS, file, prefix string) (n int64, ok bool) {
	text, _ := fs.ReadFile(root, file)
	for line := range strings.Lines(string(text)) {
		if rest, found := strings.CutPrefix(line, prefix); found {
			word, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			n, err := strconv.ParseInt(word, 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}
