package overlay

// subtestEdits keep package testing from moving code out of an execution of a cluster, or from
// dropping it unnoticed: added/subtests.go.txt. They add no event to an execution.
var subtestEdits = []edit{
	{"testing/testing.go", `type common struct \{`, 1, `${0} caulkSubtest *caulkSubtest;`},
	{"testing/testing.go", `go tRunner\(t, f\)`, 1, `t.caulkBegin(name, f); ${0}`},
	{"testing/testing.go", `t\.done = true`, 1, `${0}; t.caulkEnd()`},
	{"testing/testing.go", header(`\(t \*T\)`, `Parallel`), 1, `${0} t.caulkCheckParallel();`},
	{"testing/synctest/synctest.go", header(``, `Test|Wait`), 2, onNode(`caulk.CaulkUnsupported("synctest.${1}")`)},

	// Only -skip leaves out a subtest of an execution. -run could not even select the same one twice,
	// because each execution adds another number to its name.
	{"testing/testing.go", `if (!ok \|\| shouldFailFast\(\)) \{`, 1, `if (${1}) && !t.caulkMustRun(testName) {`},

	// An execution does not depend on -parallel. A subtest that is killed would never give its turn back.
	{"testing/testing.go", `if (s\.running < s\.maxParallel|s\.numWaiting == 0) \{(\s+)(s\.running[+-]{2})`, 2,
		`if ${1} || caulk.CaulkOnNode() {${2}if !caulk.CaulkOnNode() { ${3} }`},

	// Nor does it depend on -v, with which a node would write lines such as "=== RUN". A replay would
	// tell that write through the same printer, whose mutex is then locked.
	{"testing/testing.go", header(`\(p \*chattyPrinter\)`, `Updatef`), 1, onNode(`return`)},

	// These can have an effect after the execution.
	{"testing/testing.go", header(`\(c \*common\)`, `Fail|SkipNow`), 2, `${0} c.caulkNoteChange();`},
	{"testing/testing.go", `cleanupPc := pc\[:n\]`, 1, `${0}; c.caulkNoteCleanup(pc[0])`},
}
