package symbolic

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// hugePages returns the kB of the process that are in huge pages, and the number of mappings that ask for them.
func hugePages(t *testing.T) (kB, requests int) {
	t.Helper()
	text, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Skip(err)
	}
	for _, match := range regexp.MustCompile(`AnonHugePages: +(\d+)`).FindAllSubmatch(text, -1) {
		n, _ := strconv.Atoi(string(match[1]))
		kB += n
	}
	return kB, strings.Count(string(text), " hg ")
}

func TestHugePages(t *testing.T) {
	if !needsRequest() {
		t.Skip("this machine ignores requests for huge pages, or needs none")
	}
	for _, c := range []struct {
		godebug string
		want    bool
	}{{"disablethp=1", false}, {"a=1,disablethp=1,b=0", false}, {"", true}, {"disablethp=1,disablethp=0", true}} {
		t.Setenv("GODEBUG", c.godebug)
		// The heap could return memory that already has small pages.
		table, err := syscall.Mmap(-1, 0, 8<<20, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
		if err != nil {
			t.Fatal(err)
		}
		defer syscall.Munmap(table)
		kBBefore, requestsBefore := hugePages(t)
		useHugePages(table)
		clear(table)
		kB, requests := hugePages(t)
		if requests > requestsBefore {
			t.Errorf("GODEBUG=%s: the request outlives the call", c.godebug)
		}
		switch hasHugePages := kB > kBBefore; {
		case hasHugePages && !c.want:
			t.Errorf("GODEBUG=%s: the table has huge pages", c.godebug)
		case !hasHugePages && c.want && grantsHugePages(t):
			t.Errorf("GODEBUG=%s: the table has no huge pages", c.godebug)
		}
	}
}

// grantsHugePages reports whether a request succeeds now. The memory of a machine can be too fragmented.
func grantsHugePages(t *testing.T) bool {
	probe, err := syscall.Mmap(-1, 0, 8<<20, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(probe)
	before, _ := hugePages(t)
	_ = syscall.Madvise(probe, syscall.MADV_HUGEPAGE) // the result shows whether it has worked
	clear(probe)
	after, _ := hugePages(t)
	return after > before
}
