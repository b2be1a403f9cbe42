package overlay

// machineEdits give each node a wall clock and a monotonic one, and take the system calls that bypass syscall.Syscall:
// added/machines.go.txt.
var machineEdits = []edit{
	{"runtime/synctest.go", `type synctestBubble struct \{`, 1, `${0} caulkClocks caulkClocks;`},
	{"runtime/time.go", `return sec, nsec, 0`, 1, `return caulkReadClocks(sec, nsec)`},

	// A simulated monotonic reading is compared only with another one, and some time has always passed since it.
	{"time/time.go", `mono -= startNano`, 1, `if !caulk.CaulkIsSimulated(mono) { ${0} }`},
	{"time/time.go", `t\.wall&u\.wall&hasMonotonic != 0`, 5, `${0} && caulk.CaulkIsSimulated(t.ext) == caulk.CaulkIsSimulated(u.ext)`},
	{"time/time.go", `t\.wall&hasMonotonic != 0 && !runtimeIsBubbled\(\)`, 2, `${0} && !caulk.CaulkIsSimulated(t.ext)`},
	{"time/time.go", `return Now\(\)\.Sub\(t\)`, 1, `d := Now().Sub(t); if d == 0 && caulk.CaulkIsSimulated(t.ext) { return 1 }; return d`},

	{"syscall/zsyscall_linux_amd64.go", `rawSyscallNoError(\(SYS_(GETP?PID|GETTID|UMASK),)`, 4, `caulkNoError${1}`},
	{"syscall/zsyscall_linux_arm64.go", `rawSyscallNoError(\(SYS_(GETP?PID|GETTID|UMASK),)`, 4, `caulkNoError${1}`},
	{"syscall/syscall_linux.go", `(?m)^func rawSyscallNoError\(.*`, 1, `${0}; func caulkNoError(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) { ` +
		`if caulk.CaulkSimulates() { return caulk.CaulkSyscall(trap, a1, a2, a3, 0, 0, 0) }; return rawSyscallNoError(trap, a1, a2, a3) }`},
	{"internal/syscall/unix/fcntl_unix.go", header(``, `Fcntl`), 1, simulated(
		`r, e := caulk.CaulkSyscall(caulk.CaulkFcntl, uintptr(fd), uintptr(cmd), uintptr(arg), 0, 0, 0); if e != 0 { return -1, syscall.Errno(e) }; return int(r), nil`)},
	{"syscall/exec_unix.go", header(``, `forkExec`), 1, simulated(`caulk.CaulkUnsupported("a child process")`)},
	{"syscall/asm_linux_amd64.s", `TEXT ·gettimeofday`, 1, `TEXT ·realGettimeofday`},
	{"syscall/syscall_linux_amd64.go", `func gettimeofday`, 1, `func realGettimeofday`},

	// A fault in a mapped file ends the node's process, and not the test.
	{"runtime/signal_unix.go", `print\("unexpected fault address "`, 2, `if CaulkOnNode() { caulkFail("fatal", "unexpected fault address") }; ${0}`},
}
