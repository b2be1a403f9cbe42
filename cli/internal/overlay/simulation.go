package overlay

// onNode and simulated begin a function with statements for a goroutine of a node, and for one whose system calls caulk takes.
func onNode(statements string) string { return `${0} if caulk.CaulkOnNode() { ` + statements + ` };` }

func simulated(statements string) string {
	return `${0} if caulk.CaulkSimulates() { ` + statements + ` };`
}

// nodeEdits let one goroutine of a bubble drive all others, which belong to nodes: added/nodes.go.txt.
var nodeEdits = []edit{
	// A goroutine belongs to the node of the one that has started it, or has made its timer.
	{"runtime/proc.go", `newg\.bubble = callergp\.bubble`, 1, `${0}; newg.caulk.node = callergp.caulk.node`},
	{"runtime/time.go", `\tisSending +atomic\.Int32`, 1, `${0}; caulkNode *caulkNode`}, // last, because package bubble reads the other fields
	{"runtime/time.go", `\tf\(arg, seq, delay\)`, 1, `getg().caulk.node = t.caulkNode; ${0}; getg().caulk.node = nil`},

	// It runs only when the driver says so, and can be killed. The driver also runs the timers.
	{"runtime/proc.go", `newg := newproc1\(fn, gp, pc, false, waitReasonZero\)`, 1, `${0}; if caulkHoldNew(newg) { return }`},
	{"runtime/proc.go", header(``, `ready`), 1, `${0} if caulkHold(gp) { return };`},
	{"runtime/proc.go", `(?s)(\nfunc execute\(.*?\t)(gogo\(&gp\.sched\))`, 1, `${1}if gp.caulk.killed { caulkEnd(gp) }; ${2}`},
	{"runtime/synctest.go", `if next > 0 && next <= bubble\.now`, 1, `${0} && !bubble.caulkIsDriven`},

	// Each node has a clock.
	{"runtime/time.go", `bubble\.now ([/%])`, 2, `caulkLocalTime(bubble.now) ${1}`},
	{"runtime/time.go", header(`\(t \*timer\)`, `modify`), 1, `${0} when, period = caulkSetTimer(t, when, period);`},

	// A channel that a library makes at its first use outlives the bubble. That of a timer cannot.
	{"runtime/chan.go", `b := getg\(\)\.bubble; b != nil`, 1, `${0} && getg().caulk.node == nil`},
	{"runtime/time.go", `c\.timer = &t\.timer`, 1, `${0}; if CaulkOnNode() { c.bubble = getg().bubble }`},
	{"runtime/chan.go", `fatal(\("[a-z ]+ synctest channel)`, 5, `caulkFatal${1}`},
	{"runtime/select.go", `fatal(\("[a-z ]+ synctest channel)`, 1, `caulkFatal${1}`},

	// Nothing depends on the garbage collector, the machine, or other tests.
	{"runtime/select.go", `// lock all the channels involved in the select`, 1, `caulkOrderTies(scases, lockorder) ${0}`},
	{"runtime/mgc.go", `if poolcleanup != nil`, 1, `${0} && !caulkKeepsPools.Load()`},
	{"runtime/debug.go", header(``, `GOMAXPROCS|NumCPU`), 2, `${0} if CaulkOnNode() { return 1 };`},
	{"math/rand/rand.go", header(``, `globalRand`), 1, onNode(`caulkRand.readPos = 0; return caulkRand`)},
	{"math/rand/rand.go", `type runtimeSource struct`, 1, `var caulkRand = New(new(runtimeSource)); ${0}`},
	{"math/rand/rand.go", `(int64\(|return )runtime_rand\(\)`, 2, `${1}caulk.CaulkRandom()`},
	{"os/exec.go", header(``, `Getpid`), 1, onNode(`return 1000`)},
	{"os/signal/signal.go", header(``, `Notify`), 1, onNode(`return`)},

	// A context from outside, such as that of the test, would cancel what dead nodes have left, and run their functions for real.
	{"context/context.go", `type cancelCtx struct \{`, 1, `${0} caulkIsOfNode bool;`},
	{"context/context.go", header(`\(c \*cancelCtx\)`, `propagateCancel`), 1, `${0} c.caulkIsOfNode = caulk.CaulkOnNode();`},
	{"context/context.go", `if p, ok := parentCancelCtx\(parent\); ok \{`, 1, `${0} if c.caulkIsOfNode && !p.caulkIsOfNode { return };`},

	// A server would only log the panic of a handler.
	{"net/http/server.go", header(`\(sh serverHandler\)`, `ServeHTTP`), 1, onNode(`defer caulkReportPanic()`)},

	// The idle connections of http.Get belong to one process.
	{"net/http/transport.go", header(`\(t \*Transport\)`, `roundTrip|CloseIdleConnections`), 2, `${0} t = t.caulkOfNode();`},
}

// syscallEdits pass the system calls of a bubble to its hook, on Linux: added/syscalls.go.txt.
var syscallEdits = []edit{
	{"syscall/syscall_linux.go", header(``, `Syscall`), 1, simulated(`r, e := caulk.CaulkSyscall(trap, a1, a2, a3, 0, 0, 0); return r, caulk.CaulkSecondResult(a2, a3, e), Errno(e)`)},
	{"syscall/syscall_linux.go", header(``, `(?:Raw)?Syscall6`), 2, simulated(`r, e := caulk.CaulkSyscall(trap, a1, a2, a3, a4, a5, a6); return r, caulk.CaulkSecondResult(a2, a3, e), Errno(e)`)},
	{"runtime/cgocall.go", header(``, `cgocall`), 1, `${0} if CaulkSimulates() { CaulkUnsupported("cgo") };`},

	// A goroutine must not be killed while it holds the lock of a standard stream, or of the file in which go test notes the inputs.
	{"internal/poll/fd_unix.go", header(`\(fd \*FD\)`, `Write`), 1, `${0} if uint(fd.Sysfd) <= 2 && caulk.CaulkOnNode() { return syscall.Write(fd.Sysfd, p) };`},
	{"testing/internal/testdeps/deps.go", header(`\(l \*testLog\)`, `add`), 1, onNode(`if op != "getenv" { return }; f := new(caulk.Frames); defer f.CaulkQuiet(f.CaulkQuiet(true))`)},

	// What a node logs through its test is its own output, with and without -v. A failure ends the
	// search, so its message goes to the real test. In Go 1.27, Log calls write, and Write only
	// delegates to that, so the pattern also asks for the first line of the body.
	{"testing/testing.go", `(?m)^(func \(o \*outputWriter\) [wW]rite\(.*\{)(\n\t// o can be nil)`, 1, `${1} if caulk.CaulkOnNode() { return os.Stdout.Write(p) };${2}`},
	{"testing/testing.go", header(`\(c \*common\)`, `(?:Error|Fatal|Skip)f?`), 6, unseen},

	// Waits for sockets.
	{"internal/poll/fd_poll_runtime.go", `(= |\t)runtime_poll(Open|Close|Wait|Reset|SetDeadline|Unblock)\(`, 6, `${1}caulk${2}(`},
	{"internal/poll/splice_linux.go", header(``, `Splice`), 1, simulated(`return 0, false, nil`)},
	{"runtime/sema.go", header(``, `poll_runtime_Semacquire`), 1, `${0} if CaulkSimulates() { semacquire1(addr, false, semaBlockProfile, 0, waitReasonSyncMutexLock); return };`},

	// A finalizer would run outside of the bubble, where its file does not exist.
	{"runtime/mfinal.go", header(``, `SetFinalizer`), 1, `${0} if finalizer != nil && CaulkSimulates() { return };`},
	{"runtime/mcleanup.go", `(?m)^func AddCleanup\[.*\{`, 1, `${0} if CaulkSimulates() { return Cleanup{} };`},

	// Package net would remember these answers for the whole program.
	{"net/ipsock.go", header(``, `supportsIPv4`), 1, simulated(`return true`)},
	{"net/ipsock.go", header(``, `supportsIPv6|supportsIPv4map`), 2, simulated(`return false`)},
	{"net/mptcpsock_linux.go", header(``, `supportsMultipathTCP`), 1, simulated(`return false`)},
	{"net/net.go", header(``, `listenerBacklog`), 1, simulated(`return 4096`)},

	// Names, which have no records but their addresses, and interfaces.
	{"net/lookup.go", `trace, _ := ctx\.Value\(nettrace\.TraceKey`, 1, `if caulk.CaulkSimulates() { return caulkLookup(host) }; ${0}`},
	{"net/lookup_unix.go", header(`\(r \*Resolver\)`, `lookupHost`), 1, simulated(`return caulkLookupHost(host)`)},
	{"net/lookup_unix.go", header(`\(r \*Resolver\)`, `lookup(?:MX|NS|TXT)`), 3, simulated(`return nil, caulkNoRecord(name)`)},
	{"net/lookup_unix.go", header(`\(r \*Resolver\)`, `lookupCNAME`), 1, simulated(`return "", caulkNoRecord(name)`)},
	{"net/lookup_unix.go", header(`\(r \*Resolver\)`, `lookupSRV`), 1, simulated(`return "", nil, caulkNoRecord(name)`)},
	{"net/lookup_unix.go", header(`\(r \*Resolver\)`, `lookupAddr`), 1, simulated(`return nil, caulkNoRecord(addr)`)},
	{"net/lookup_unix.go", header(`\(r \*Resolver\)`, `lookupPort`), 1, simulated(`return lookupPortMap(network, service)`)},
	{"net/interface_linux.go", header(``, `interfaceTable`), 1, simulated(`return caulkInterfaces(), nil`)},
	{"net/interface_linux.go", header(``, `interfaceAddrTable`), 1, simulated(`return caulkInterfaceAddrs(), nil`)},
}
