package rsync

import "testing"

// The rolling checksum equals the weak checksum of the block at its offset.
func TestRoll(t *testing.T) {
	for _, file := range files(5) {
		for at := 0; at+3 <= len(file); at++ {
			if got := roll(weak(file[at:at+2]), file[at], file[at+2]); got != weak(file[at+1:at+3]) {
				t.Errorf("from place %d of %s the sum rolls to %d, not %d", at, file, got, weak(file[at+1:at+3]))
			}
		}
	}
}

// With strong checksums, the delta rebuilds the file.
func TestDeltaMakesTheFile(t *testing.T) {
	v := Variant{StrongSums: true}
	for block := 1; block <= 3; block++ {
		g := receiver{v, block, false}
		for _, old := range files(4) {
			_, sent := g.begin(File{Content: old})
			for _, file := range files(4) {
				ops := sender{v, block}.delta(file, sent[0].Body.(Signature).Sums)
				if result, _ := g.apply(old, ops); result != file {
					t.Errorf("of %q, by %v, comes %q, not %q", old, ops, result, file)
				}
			}
		}
	}
}
