package hunt

import "github.com/caulk-go/caulk/explorer/internal/global"

// hashOf returns a hash of a state that is the same in every process.
func hashOf(f *global.State) uint64 {
	h := mixAll(mixAll(0, f.Agents), f.Net)
	for i, n := range f.Extra {
		if n != 0 { // zeros at the end can be missing
			h = mix(h, uint64(i)<<32|uint64(n))
		}
	}
	return h
}

func mix(h, x uint64) uint64 {
	h = (h ^ x + 1) * 0x9e3779b97f4a7c15
	h = (h ^ h>>32) * 0xd6e8feb86659fd93
	return h ^ h>>32
}

func mixAll[N ~uint32 | ~uint64](h uint64, numbers []N) uint64 {
	for _, n := range numbers {
		h = (h ^ h>>29 + uint64(n) + 1) * 0x9e3779b97f4a7c15
	}
	return mix(h, uint64(len(numbers)))
}
