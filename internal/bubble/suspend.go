package bubble

import (
	"bytes"
	"cmp"
	cryptorand "crypto/rand"
	"math/rand"
)

// Suspend lets other bubbles be used until resume is called. seed is the last argument of Seed.
//
// The sources of random numbers are global, and their state cannot be read. So Suspend draws the next numbers,
// and resume seeds the sources again and skips what comes before those.
func (b *Bubble) Suspend(seed uint64) (resume func(), err error) {
	var main goroutine
	var unreadable error
	err = b.Do(func() { main, unreadable = parseGoroutine(stackDump(false)) })
	b.number = main.bubble
	nextBytes := readCrypto(16)
	nextNumber := rand.Int63()
	return func() {
		const most = 1 << 24 // the service can have seeded the source itself
		usedBytes := -1
		for n := 256; usedBytes < 0 && n <= most; n *= 16 {
			Seed(b.rt.t, seed)
			usedBytes = bytes.Index(readCrypto(n), nextBytes)
		}
		usedNumbers := 0
		for usedNumbers < most && rand.Int63() != nextNumber {
			usedNumbers++
		}
		Seed(b.rt.t, seed)
		readCrypto(max(usedBytes, 0))
		for range usedNumbers {
			rand.Int63()
		}
	}, cmp.Or(err, unreadable)
}

func readCrypto(n int) []byte {
	b := make([]byte, n)
	cryptorand.Read(b)
	return b
}
