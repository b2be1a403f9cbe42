package bubble

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand"
	randv2 "math/rand/v2"
	"reflect"
	"runtime"
	"sync"
	"testing/cryptotest"
)

// random is the control of the global sources of crypto/rand and math/rand.
type random struct {
	reader io.Reader       // of package cryptotest
	lock   sync.Locker     // of the reader
	crypto *randv2.ChaCha8 // its state

	// These sources have the same seeds as the global ones. They fall behind if others read those.
	cryptoMirror *randv2.ChaCha8
	mathMirror   *rand.Rand
}

// controlCrypto replaces the source of crypto/rand until the test ends.
func (rt *Runtime) controlCrypto() error {
	cryptotest.SetGlobalRandom(rt.t, 0)
	rt.reader = cryptorand.Reader
	lock, hasLock := rt.reader.(sync.Locker)
	for _, field := range reflect.Indirect(reflect.ValueOf(rt.reader)).Fields() {
		if hasLock && field.Type() == reflect.TypeOf(rt.crypto) {
			rt.lock = lock
			rt.crypto = (*randv2.ChaCha8)(field.UnsafePointer())
			return nil
		}
	}
	return fmt.Errorf("caulk cannot control the random numbers of %s: %s", runtime.Version(), otherGo)
}

func (rt *Runtime) setCrypto(state *randv2.ChaCha8) {
	if cryptorand.Reader != rt.reader { // a service has replaced it
		rt.controlCrypto() // has succeeded before
	}
	rt.lock.Lock()
	defer rt.lock.Unlock()
	*rt.crypto = *state
}

// newCrypto returns the source that cryptotest.SetGlobalRandom makes of a seed.
func newCrypto(seed uint64) *randv2.ChaCha8 {
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], seed)
	return randv2.NewChaCha8(key)
}

func seedMath(seed int64) {
	//lint:ignore SA1019 libraries use the global source, and nothing else seeds it
	rand.Seed(seed)
}

// ResetRandom seeds crypto/rand and math/rand, for UsedRandom.
func (rt *Runtime) ResetRandom() {
	rt.cryptoMirror = newCrypto(0)
	rt.mathMirror = rand.New(rand.NewSource(0))
	rt.setCrypto(rt.cryptoMirror)
	seedMath(0)
}

// UsedRandom reports whether anything has read or seeded crypto/rand or math/rand since ResetRandom.
func (rt *Runtime) UsedRandom() bool {
	var global, mirror [8]byte
	cryptorand.Read(global[:])
	rt.cryptoMirror.Read(mirror[:])
	return global != mirror || rand.Int63() != rt.mathMirror.Int63()
}

// Seed seeds crypto/rand and math/rand. The numbers are the bubble's own, even if it is suspended meanwhile.
func (b *Bubble) Seed(seed uint64) {
	b.random = &ownRandom{seed: int64(seed), crypto: *newCrypto(seed)}
	b.random.restore(b.rt)
}

// ownRandom is where a bubble is in its random numbers. The state of math/rand can neither be read nor set. So save draws
// the next number, and looks for it in a mirror, a second source with the same seed. restore seeds the source again, and skips the numbers before.
type ownRandom struct {
	seed   int64
	crypto randv2.ChaCha8

	used    int // numbers of math/rand
	mirror  rand.Source
	numbers []int64 // the first of the mirror
}

// mostNumbers limits the time of restore.
const mostNumbers = 1 << 16

// save reports whether it has found the state. It has not if the service has seeded math/rand itself, or if rand.Read
// has kept some bytes of a number for its next call.
func (r *ownRandom) save(rt *Runtime) (isSaved bool) {
	rt.lock.Lock()
	r.crypto = *rt.crypto
	rt.lock.Unlock()
	next := rand.Int63()
	for r.used < mostNumbers && r.number(r.used) != next {
		r.used++
	}
	//lint:ignore SA1019 services can use it
	rand.Read(make([]byte, 1))
	return r.used < mostNumbers && rand.Int63() == r.number(r.used+2)
}

func (r *ownRandom) number(i int) int64 {
	if r.mirror == nil {
		r.mirror = rand.NewSource(r.seed)
	}
	for len(r.numbers) <= i {
		r.numbers = append(r.numbers, r.mirror.Int63())
	}
	return r.numbers[i]
}

func (r *ownRandom) restore(rt *Runtime) {
	rt.setCrypto(&r.crypto)
	seedMath(r.seed)
	for range r.used {
		rand.Int63()
	}
}
