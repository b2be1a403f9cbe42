package overlay

import "embed"

// releases are the supported releases of Go, with the edits that each needs besides the common ones. README.md says
// how to support the next.
var releases = map[string][]edit{
	"go1.27": {fixedHashKeys("internal/runtime/maps/runtime_alg.go"), randomHashSeeds("hash/maphash/maphash.go"), {"syscall/syscall_linux_amd64.go", `//go:linkname gettimeofday`, 1, ``}},
}

// fixedHashKeys makes the hashes of maps the same in every run.
func fixedHashKeys(file string) edit {
	return edit{file, `bootstrapRand\(\)`, 2, `(0x9e3779b97f4a7c15 * uint64(i+1))`}
}

// edit changes a file of the standard library. It keeps the numbers of all lines.
type edit struct {
	file    string // below GOROOT/src
	pattern string // a regular expression
	count   int    // of its matches
	with    string // as for Regexp.Expand
}

// header matches the first line of the functions or methods whose receiver and name match a pattern. ${1} is the name.
func header(receiver, names string) string {
	return `(?m)^func ` + receiver + ` ?(` + names + `)\(.*?\{`
}

// point reports an operation at the start of its function.
func point(mutex string) string { return `${0} caulk.CaulkPoint("${1}", ` + mutex + `);` }

// report is point within package runtime.
const report = `${0} CaulkPoint("${1}", nil);`

// intN lets caulk choose a number v below n, if a method of Rand is called for the global source.
func intN(global, n, result string) string {
	return `${0} if r == ` + global + ` { if v, ok := caulk.CaulkIntN(uint64(` + n + `)); ok { return ` + result + ` } };`
}

// edits are the changes that all releases need. A file outside of runtime that mentions caulk gets that name for package runtime.
// None changes what a goroutine does outside of a bubble that caulk controls, except that hashes have fixed seeds.
var edits = []edit{
	// The state of the control.
	{"runtime/runtime2.go", `valgrindStackID uintptr`, 1, `${0}; caulk caulkGoroutine`},
	{"runtime/proc.go", `\tgp\.bubble = nil`, 1, `${0}; gp.caulk = caulkGoroutine{}`},
	{"runtime/synctest.go", `type synctestBubble struct \{`, 1, `${0} caulk caulkHook; caulkProcessors int; caulkLastUUID [2]uint64; caulkSharesUUIDs bool; caulkSimulation;`},

	// What is random becomes repeatable.
	{"runtime/proc.go", `randomizeScheduler = raceenabled`, 1, `randomizeScheduler = false`},
	{"runtime/rand.go", header(``, `rand`), 1, `${0} if b := getg().bubble; b != nil && b.caulk != nil { return 1 << 32 };`},
	{"runtime/rand.go", `(?m)^(func legacy_fastrand\w*\(.*\{\n.*)\brand\(\)`, 2, `${1}caulkFastRand()`},
	{"runtime/rand.go", `return randn\(n\)`, 1, `return uint32(uint64(uint32(caulkFastRand())) * uint64(n) >> 32)`},
	{"runtime/sema.go", header(``, `internal_sync_nanotime`), 1, `${0} if b := getg().bubble; b != nil && b.caulk != nil { return 1 };`}, // no mutex starves
	{"runtime/debug.go", header(``, `GOMAXPROCS|NumCPU`), 2, `${0} if gp := getg(); gp.bubble != nil && gp.bubble.caulkProcessors > 0 && gp.m.locks == 0 { return gp.bubble.caulkProcessors };`},
	// Timers of one instant fire in the order of their first use. When a timer returns to the heap depends on all others, including those
	// with which caulk divides a sleep. The plans of clusters rely on the order of these returns, and their sleeps are always the same.
	{"runtime/time.go", `t\.rand = cheaprand\(\)`, 1, `if t.rand == 0 || getg().bubble.caulkIsDriven { t.rand = caulkTimers.Add(1) }`},
	{"internal/runtime/maps/map.go", `m\.seed = uintptr\(rand\(\)\)`, 4, `m.seed = 0`},
	{"math/rand/v2/rand.go", `return runtime_rand\(\)`, 1, `return caulk.CaulkRandom()`},
	{"os/tempfile.go", `uint32\(runtime_rand\(\)\)`, 1, `uint32(caulk.CaulkFreshRandom())`},

	// A select starts its timers in the order of their channels' addresses, which decides between those that are due at once. The
	// order of their creation takes its place. Its keys are odd, so they differ from all addresses.
	{"runtime/time.go", `\tisSending +atomic\.Int32`, 1, `${0}; caulkKey uint32`},
	{"runtime/time.go", `c\.timer = &t\.timer`, 1, `if caulkControls() { t.caulkKey = caulkTimers.Add(1)<<1 | 1 }; ${0}`},
	{"runtime/select.go", header(`\(c \*hchan\)`, `sortkey`), 1, `${0} if c.timer != nil && c.timer.caulkKey != 0 { return uintptr(c.timer.caulkKey) };`},

	// Time passes while a goroutine waits for a mutex.
	{"runtime/synctest.go", `gp\.waitreason\.isIdleInSynctest\(\)`, 2, `${0} || bubble.caulk != nil && gp.waitreason.isMutexWait() || caulkWaitsOnNode(gp)`},

	// Goroutines can switch before these.
	{"runtime/chan.go", header(``, `chansend`), 1, `${0} CaulkWait("${1}", block && !caulkIsReady(c, true));`},
	{"runtime/chan.go", header(``, `chanrecv`), 1, `${0} CaulkWait("${1}", block && !caulkIsReady(c, false));`},
	{"runtime/chan.go", header(``, `closechan|chanlen`), 2, report},
	{"runtime/select.go", `scases := cas1\[:ncases:ncases\]`, 1, `${0}; CaulkWait("selectgo", block && caulkMustWait(scases, nsends))`},
	{"runtime/proc.go", header(``, `Gosched`), 1, report},
	{"sync/mutex.go", header(`\(m \*Mutex\)`, `Lock|TryLock|Unlock`), 3, point(`m`)},
	{"sync/rwmutex.go", header(`\(rw \*RWMutex\)`, `(?:Try)?R?Lock|R?Unlock`), 6, point(`rw`)},
	{"sync/once.go", header(`\(o \*Once\)`, `Do`), 1, point(`nil`)},
	{"sync/waitgroup.go", header(`\(wg \*WaitGroup\)`, `Add|Done|Go`), 3, point(`nil`)},
	{"sync/waitgroup.go", header(`\(wg \*WaitGroup\)`, `Wait`), 1, `${0} caulk.CaulkWait("${1}", wg.state.Load()>>32 != 0);`},
	{"sync/cond.go", header(`\(c \*Cond\)`, `Wait|Signal|Broadcast`), 3, point(`nil`)},
	{"sync/map.go", header(`\(m \*Map\)`, `[A-Z]\w*`), 10, point(`nil`)},
	{"sync/atomic/type.go", header(`\(x \*[\w\[\]]+\)`, `[A-Z]\w*`), 43, point(`nil`)},
	{"sync/atomic/value.go", header(`\(v \*Value\)`, `[A-Z]\w*`), 4, point(`nil`)},
	{"context/context.go", header(`\(c \*cancelCtx\)`, `Err`), 1, point(`nil`)},
	{"context/context.go", `return c, func\(.*\) \{`, 4, `${0} caulk.CaulkPoint("cancel", nil);`},
	{"time/sleep.go", header(`\(t \*Timer\)`, `Stop|Reset`), 2, point(`nil`)},

	// Wait panics if its group is reused between its wake-up and its return. Like a wait, this switch needs no turn. In a
	// bubble, Add leaves a flag in the state, so a task that has already ended is noticed, too. Add(0) is no reuse.
	{"sync/waitgroup.go", `if isReset \{`, 1, `caulk.CaulkWait("Woken", true); if isReset || wg.state.Load() != 0 {`},
	{"sync/waitgroup.go", `bubbled := false`, 1, `if delta == 0 && wg.state.Load() == 0 { return }; ${0}`},

	// Choices.
	{"runtime/select.go", `pollorder = pollorder\[:norder\]`, 1, `${0}; caulkSelect(scases, pollorder, nsends)`},
	{"internal/runtime/maps/table.go", `it\.clearSeq = m\.clearSeq`, 1, `${0}; it.caulkOrder()`},
	{"internal/runtime/maps/table.go", `grown := it\.m\.dirLen > 0`, 1, `${0} || it.dirOffset == caulkCopied`},
	{"encoding/json/v2/arshal_default.go", `(for iter := va\.Value\.MapRange\(\); )iter\.Next\(\)`, 1, `${1}caulkUnsortedNext(iter)`},
	{"encoding/json/v2/arshal_embedded.go", `(for iter := m\.MapRange\(\); )iter\.Next\(\)`, 1, `${1}caulkUnsortedNext(iter)`},
	{"encoding/json/v2/arshal_any.go", `for name, val := range obj \{`, 1,
		`for iter := reflect.ValueOf(obj).MapRange(); caulkUnsortedNext(iter); { name, val := iter.Key().String(), iter.Value().Interface();`},
	{"math/rand/v2/rand.go", header(`\(r \*Rand\)`, `uint64n`), 1, intN(`globalRand`, `n`, `v`)},
	{"math/rand/v2/rand.go", header(`\(r \*Rand\)`, `Float64`), 1, intN(`globalRand`, `1<<53`, `float64(v) / (1<<53)`)},
	{"math/rand/v2/rand.go", header(`\(r \*Rand\)`, `Float32`), 1, intN(`globalRand`, `1<<24`, `float32(v) / (1<<24)`)},
	{"math/rand/rand.go", header(`\(r \*Rand\)`, `Int63n`), 1, intN(`globalRand()`, `max(n, 0)`, `int64(v)`)},
	{"math/rand/rand.go", header(`\(r \*Rand\)`, `[Ii]nt31n`), 2, intN(`globalRand()`, `max(n, 0)`, `int32(v)`)},
	{"math/rand/rand.go", header(`\(r \*Rand\)`, `Float64`), 1, intN(`globalRand()`, `1<<53`, `float64(v) / (1<<53)`)},
	{"math/rand/rand.go", header(`\(r \*Rand\)`, `Float32`), 1, intN(`globalRand()`, `1<<24`, `float32(v) / (1<<24)`)},

	// The last ID of uuid.NewV7 would pass from one replay to the next. Local variables shadow the two that remember it.
	{"uuid/uuid.go", `\tv7mu +sync\.Mutex`, 1, `${0}; v7last [2]uint64`},
	{"uuid/uuid.go", `v7mu\.Lock\(\)`, 1, `${0}; last := caulk.CaulkLastUUID(&v7last); v7lastSecs, v7lastTimestamp := last[0], last[1]`},
	{"uuid/uuid.go", `v7mu\.Unlock\(\)`, 1, `*last = [2]uint64{v7lastSecs, v7lastTimestamp}; ${0}`},

	// Uses of the clock.
	{"time/time.go", header(``, `Now`), 1, point(`nil`)},
	{"time/sleep.go", header(``, `when`), 1, point(`nil`)},
	{"runtime/time.go", header(``, `timeSleep`), 1, report},

	// The dials of a service lead to its fakes, and only the sockets that it permits connect. Sorting addresses would connect others.
	// A connect blocks in the kernel, because a goroutine that waits in the poller is refused.
	{"net/dial.go", `resolveCtx := ctx`, 1, `if n := CaulkNetwork(); n != nil && !caulkRoute(n, network, &address) { return caulkDial(ctx, n, network, address) }; ${0}`},
	{"net/sock_posix.go", header(``, `socket`), 1, `${0} if err := caulkCheckSocket(net, sotype == syscall.SOCK_DGRAM, raddr); err != nil { return nil, err };`},
	{"net/fd_unix.go", header(`\(fd \*netFD\)`, `connect`), 1,
		`${0} if CaulkNetwork() != nil && fd.family != syscall.AF_UNIX { syscall.SetNonblock(fd.pfd.Sysfd, false); defer syscall.SetNonblock(fd.pfd.Sysfd, true) };`},
	{"net/addrselect.go", header(``, `sortByRFC6724`), 1, `${0} if CaulkNetwork() != nil { return };`},
	{"net/http/transport.go", header(`\(t \*Transport\)`, `roundTrip`), 1, `${0} if fake := caulkFake(req); fake != nil { return fake.RoundTrip(req) };`},

	// What would end the test binary.
	{"runtime/panic.go", `\tpreprintpanics\(&p\)`, 1, `caulkFail("panic", e); ${0}`},
	{"runtime/panic.go", header(``, `sync_fatal|internal_sync_fatal`), 2, `${0} caulkFail("fatal", s);`},
	{"runtime/sema.go", `println\("semaphore wake of synctest`, 2, `caulkForeign(); ${0}`}, // as caulkFatal does for channels
	// A WaitGroup that a bubble is not allowed to use stays as it was, so that its owners can go on.
	{"sync/waitgroup.go", `if state != 0 && state&waitGroupBubbleFlag == 0 \{`, 1, `${0} wg.state.And(^uint64(waitGroupBubbleFlag)); synctest.Disassociate(wg);`},
	{"os/proc.go", header(``, `Exit`), 1, `${0} caulk.CaulkExit(code);`},
}

//go:embed added
var sources embed.FS

// added are the new files, with their sources.
var added = map[string]string{
	"runtime/caulk.go":                    "added/runtime.go.txt",
	"runtime/caulk_nodes.go":              "added/nodes.go.txt",
	"runtime/caulk_machines.go":           "added/machines.go.txt",
	"runtime/caulk_syscalls.go":           "added/syscalls.go.txt",
	"internal/runtime/maps/caulk.go":      "added/maps.go.txt",
	"internal/runtime/maps/caulk_keys.go": "added/keys.go.txt",
	"sync/caulk.go":                       "added/sync.go.txt",
	"internal/poll/caulk.go":              "added/poll.go.txt",
	"syscall/caulk_linux_amd64.go":        "added/timeofday.go.txt",
	"net/caulk.go":                        "added/net.go.txt",
	"runtime/caulk_processes.go":          "added/processes.go.txt",
	"sync/atomic/caulk.go":                "added/atomic.go.txt",
	"net/http/caulk.go":                   "added/http.go.txt",
	"encoding/json/v2/caulk.go":           "added/json.go.txt",
	"testing/caulk.go":                    "added/subtests.go.txt",
}
