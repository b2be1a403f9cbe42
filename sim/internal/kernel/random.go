package kernel

import "time"

// Random gives the random numbers of an execution.
//
// The numbers come from many streams, such as one for each link. A single stream would give every later choice another
// number when a step is removed from a plan, so a failure would rarely survive shrinking.
type Random struct {
	Clock
	seed    uint64
	lasting map[uint64]uint64 // how many numbers each stream has given
	instant map[uint64]uint64 // the same, since time has last passed
}

func newRandom(seed uint64) Random {
	return Random{seed: Mix(seed, 0), lasting: map[uint64]uint64{}, instant: map[uint64]uint64{}}
}

func (r *Random) setTime(now time.Duration) {
	r.now = now
	clear(r.instant)
}

// Draw returns the next number of a stream that starts anew whenever time passes.
func (r *Random) Draw(stream uint64) uint64 {
	r.instant[stream]++
	return Mix(Mix(r.seed+uint64(r.now), stream), r.instant[stream])
}

// Next returns the next number of a stream that does not depend on the time. A random timeout then stays as it is when it
// starts a little later.
func (r *Random) Next(stream uint64) uint64 {
	r.lasting[stream]++
	return Mix(Mix(r.seed, stream), r.lasting[stream])
}

// drawFor is Draw for the scheduling of a process. It is called at every point, so it needs no map.
func (r *Random) drawFor(p *Process) uint64 {
	if p.drawnAt != r.now {
		p.drawnAt, p.draws = r.now, 0
	}
	p.draws++
	return Mix(r.seed+uint64(r.now), p.draws<<8|uint64(p.Machine))
}

// Mix returns a hash of two numbers. Its last steps are those of SplitMix64. Kept plans depend on it.
func Mix(a, b uint64) uint64 {
	x := (a^a>>29)*0x9e3779b97f4a7c15 + (b+1)*0xd1342543de82ef95
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Hash returns a hash of a text, which is the same in every program.
func Hash(text string) (h uint64) {
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * 0x100000001b3
	}
	return Mix(h, uint64(len(text)))
}
