package flags

import (
	"math"
	"strings"
	"testing"
)

func TestWholeNumber(t *testing.T) {
	good := map[string]int64{"0": 0, "7": 7, "10": 10, "-3": -3, "-1": -1, "9223372036854775807": math.MaxInt64}
	for text, want := range good {
		if got, err := wholeNumber(text, -3, math.MaxInt64); err != nil || got != want {
			t.Errorf("%q: %d, %v", text, got, err)
		}
	}
	bad := []string{"", "-", "+1", "010", "00", "-01", "-0x1", "0x10", "0b1", "1_0", "1e3", "1.0", " 1", "1 ", "٣", "--1", "-4", "9223372036854775808", "-9223372036854775809"}
	for _, text := range bad {
		if got, err := wholeNumber(text, -3, math.MaxInt64); err == nil {
			t.Errorf("%q: taken as %d", text, got)
		}
	}
}

func TestSplitPairs(t *testing.T) {
	for text, want := range map[string]string{
		"1=x": "1=x", "1=x,y": "1=x,y", "1=a=1,b=2": "1=a=1,b=2", "call 1=2s": "call 1=2s",
		"1=x,2=y": "1=x|2=y", "1=x, 2=y,z;3=": "1=x|2=y,z|3=", "1=x 2=y": "1=x|2=y", "a=1s,catch up=2s": "a=1s|catch up=2s",
	} {
		if got := strings.Join(splitPairs(text), "|"); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestMemorySize(t *testing.T) {
	for text, want := range map[string]int64{
		"1": 1, "1000": 1000, "1kB": 1000, "1KiB": 1024, "60MB": 60_000_000, "60MiB": 60 << 20, "3GB": 3_000_000_000, "3GiB": 3 << 30,
		"2g": 2e9, "2gb": 2e9, "2G": 2e9, "2Gi": 2 << 30, "2gib": 2 << 30, "1.5GB": 15e8, "0.5Gi": 1 << 29, "1.1Ki": 1126, "512m": 512e6, "1 MB": 1e6, "1B": 1, "1TB": 1e12,
		"9223372036854775807": math.MaxInt64, "8589934591GiB": 8589934591 << 30,
	} {
		if got, err := memorySize(text); err != nil || got != want {
			t.Errorf("%q: %d, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "MB", "0", "0MB", "-1MB", "+1MB", "1.5", "1,5GB", "1.GB", "1e3MB", "0.0001kB", " 1MB", "1MB ", "1 ", "1iB", "1MBMB", "0x1MB", "010MB", "8589934592GiB", "9223372036854775808"} {
		if got, err := memorySize(text); err == nil {
			t.Errorf("%q: taken as %d", text, got)
		}
	}
}
