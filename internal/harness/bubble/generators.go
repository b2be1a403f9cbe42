package bubble

import (
	"math/rand"
	_ "unsafe" // for go:linkname
)

// Version 8 of go-redis, and older releases of version 9, draw their pauses between tries from a generator in a package-level
// variable. That makes each replay differ, and a user can neither seed nor replace it. These declarations share the variables of
// the library if the program contains it, and are nil otherwise. examples/oldredis tests them.

//go:linkname goRedis8 github.com/go-redis/redis/v8/internal/rand.pseudo
var goRedis8 *rand.Rand

//go:linkname goRedis9 github.com/redis/go-redis/v9/internal/rand.pseudo
var goRedis9 *rand.Rand

// redirectGenerators makes the generators of libraries draw from the global source of math/rand, which a Runtime controls, until the
// test ends.
func (rt *Runtime) redirectGenerators() {
	for _, generator := range []**rand.Rand{&goRedis8, &goRedis9} {
		original := *generator
		*generator = rand.New(globalSource{})
		rt.t.Cleanup(func() { *generator = original })
	}
}

type globalSource struct{}

func (globalSource) Int63() int64 { return rand.Int63() }
func (globalSource) Seed(int64)   {}
