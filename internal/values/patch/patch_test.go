package patch

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func Example() {
	var p Patch
	p.Copy(0, 1)
	p.Copy(1, 1)
	p.Insert("ul")
	p.Copy(3, 1)
	result, err := Apply([]byte("cask"), p.Append(nil))
	fmt.Printf("%x %s %v", p.Append(nil), result, err)
	// Output: 050004756c0303 caulk <nil>
}

func TestManyPatches(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	const source = "the source of all patches"
	text := source
	var patches [][]byte
	for i := range 200 {
		var p Patch
		next := ""
		for at := 0; at < len(text); {
			length := 1 + random.IntN(min(9, len(text)-at))
			if random.IntN(12) == 0 {
				p.Insert(fmt.Sprint("<", i, ">"))
				next += fmt.Sprint("<", i, ">")
			} else {
				p.Copy(at, length)
				next += text[at : at+length]
			}
			at += length
		}
		patches = append(patches, p.Append(nil))
		got, err := Apply([]byte(source), patches...)
		if err != nil || string(got) != next || p.Keeps(len(text)) != (next == text) {
			t.Fatalf("patch %d of %q gives %q, %v, not %q", i, text, got, err, next)
		}
		text = next
	}
}

func FuzzApply(f *testing.F) {
	for _, seed := range []string{"\x05\x00\x04ul", "\x7f\x00", "\x08a", "\x80", "\x03", "\x09\x00\x09\x00\x09\x00"} {
		f.Add([]byte(seed), []byte("\x03\x01"))
	}
	f.Fuzz(func(t *testing.T, first, second []byte) {
		both, err := Apply([]byte("cask"), first, second)
		half, errFirst := Apply([]byte("cask"), first)
		whole, errSecond := Apply(half, second)
		if (err == nil) != (errFirst == nil && errSecond == nil) || err == nil && string(both) != string(whole) || len(half) > 4+len(first) {
			t.Errorf("together they give %q, %v, and in turn %q and %q", both, err, half, whole)
		}
	})
}
