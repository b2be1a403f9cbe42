package overlay

// unseen makes the operations of a function no events on a node.
const unseen = `${0} if caulk.CaulkOnNode() { var f *caulk.Frames; defer f.CaulkQuiet(f.CaulkQuiet(true)) };`

// inProcess begins a function of package runtime with statements for a goroutine of a node.
func inProcess(statements string) string { return `${0} if CaulkOnNode() { ` + statements + ` };` }

// processEdits make the nodes of a driven bubble more like processes: added/processes.go.txt.
var processEdits = []edit{
	// The garbage collector decides nothing.
	{"runtime/mgc.go", header(``, `GC`), 1, inProcess(`caulkCollect(); return`)},
	{"runtime/mgcpacer.go", header(``, `setGCPercent`), 1, inProcess(`return 100`)},
	{"runtime/mgcpacer.go", header(``, `setMemoryLimit`), 1, inProcess(`return 1<<63 - 1`)},
	{"runtime/mstats.go", header(``, `ReadMemStats`), 1, inProcess(`caulkReadMemStats(m); return`)},
	{"runtime/mheap.go", header(``, `internal_weak_runtime_registerWeakPointer`), 1, inProcess(`caulkHoldWeak(p)`)},

	// Addresses decide no order: added/keys.go.txt.
	{"internal/runtime/maps/map.go", header(`\(m \*Map\)`, `PutSlot`), 1, `${0} if CaulkSorts != nil { caulkAssign(typ, key) };`},
	{"internal/runtime/maps/runtime.go", header(``, `runtime_mapassign`), 1, `${0} if CaulkSorts != nil { caulkAssign(typ, key) };`},
	{"internal/runtime/maps/runtime_fast64.go", header(``, `runtime_mapassign_fast64ptr`), 1, `${0} if CaulkSorts != nil { caulkAssignPointer(typ, key) };`},
	{"sync/map.go", `\tm isync\.HashTrieMap\[any, any\]`, 1, `${0}; caulkHasAddresses bool`},
	{"sync/map.go", `(return )?m\.m\.(Store|LoadOrStore|Swap)\(`, 3, `m.caulkAssign(key); ${0}`},
	{"sync/map.go", `m\.m\.Range\(f\)`, 1, `if caulk.CaulkIsIsolated() && m.caulkHasAddresses { m.caulkRange(f); return }; ${0}`},

	// No caller can tell what these caches contain. They need the real collector, with its cleanups, or they would grow for ever.
	{"unique/handle.go", `(?m)^func Make\[.*\{`, 1, unseen},
	{"crypto/tls/cache.go", header(`\(wcc \*weakCertCache\)`, `newCert`), 1, unseen},
	{"crypto/internal/fips140cache/cache.go", header(`\(c \*Cache\[K, V\]\)`, `Get`), 1, unseen},

	// What would end the test binary.
	{"runtime/malloc.go", header(``, `mallocgcLarge`), 1, `${0} caulkCheckMemory(size);`},
	{"runtime/mgc.go", header(``, `gcStart`), 1, `${0} caulkCheckMemory(0);`},
	{"runtime/proc.go", header(``, `newproc`), 1, `${0} if fn == nil && CaulkOnNode() { caulkFail("fatal", "go of nil func value") };`},
	{"runtime/runtime.go", header(``, `syscall_Exit`), 1, `${0} if CaulkOnNode() { CaulkExit(code) };`},

	// Processes can have their own package-level variables, at the same addresses, and initialize their packages again.
	{"sync/waitgroup.go", `(runtime_Sem\w+\()&wg\.sema`, 2, `${1}caulk.CaulkSemaphore(&wg.sema)`},
	{"runtime/proc.go", `(?m)^\tif sched\.disable\.user && !schedEnabled\(gp\)`, 1, `if caulkFreeze(gp) { goto top }; ${0}`},
	{"runtime/covermeta.go", header(``, `addCovMeta`), 1, inProcess(`for i, m := range rtcov.Meta.List { if m.P == (*byte)(p) { return uint32(i + 1) } }`)},

	// The functions of sync/atomic are events where the compiler calls them: see Flags. Those for pointers must not be interrupted
	// after their write barrier.
	{"sync/atomic/asm.s", `JMP\tinternal∕runtime∕atomic·`, 36, `JMP ·caulk`},
	{"runtime/atomic_pointer.go", header(``, `sync_atomic_\w+Pointer`), 3, `${0} CaulkAtomic(unsafe.Pointer(ptr));`},
	{"runtime/atomic_pointer.go", `sync_atomic_(\w+Uintptr\(\()`, 3, `caulk${1}`},
}

// randomHashSeeds gives a process that has its own variables random seeds of package maphash. Some use them as random numbers.
func randomHashSeeds(file string) edit {
	return edit{file, `return runtime_rand\(\)`, 1, `if caulk.CaulkIsIsolated() { return caulk.CaulkRandom() }; ${0}`}
}
