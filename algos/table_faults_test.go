package algos_test

import "github.com/caulk-go/caulk/model"

// faultRows are those of the algorithms that show what a fault does.
func faultRows() []row {
	disconnects := func(n int) func(*model.System) {
		return func(s *model.System) { s.Budgets = map[model.Budget]int{model.Disconnects: n} }
	}
	fifo := func(s *model.System) { s.Network = model.Fifo }
	atOnce := func(s *model.System) { s.MaxBehind = new(0) } // a connection breaks at both ends at once
	restarts := func(n int) func(*model.System) {
		return func(s *model.System) { s.Budgets[model.Restarts] = n }
	}
	powerFailures := func(n int) func(*model.System) {
		return func(s *model.System) { s.Budgets[model.PowerFailures] = n }
	}
	return []row{
		{algo: "stream", setting: disconnects(1), want: holds(76)},
		{algo: "stream", setting: both(disconnects(1), atOnce), want: holds(43)},
		{algo: "stream", setting: disconnects(3), want: holds(457)},
		{algo: "stream", setting: both(disconnects(3), atOnce), want: holds(59)},
		{algo: "stream-gap", setting: disconnects(1), want: violated("nothing is missed", 5)},
		{algo: "stream-gap", setting: both(disconnects(1), atOnce), want: violated("nothing is missed", 4)},
		{algo: "stream-gap", setting: fifo, want: holds(10)}, // how many were written, and seen
		{algo: "resend", want: holds(529)},
		{algo: "resend", setting: atOnce, want: holds(130)},
		{algo: "resend-twice", want: violated("each command is executed once", 5)},
		{algo: "resend-twice", setting: disconnects(0), want: holds(20)}, // how many were issued, executed and answered
		{algo: "zab", want: holds(225_868), long: true},
		{algo: "zab", setting: atOnce, want: holds(87_265)},
		{algo: "zab", setting: restarts(0), want: holds(24_192)},
		{algo: "zab", setting: restarts(2), want: holds(995_301), long: true},
		{algo: "zab", setting: both(restarts(2), atOnce), want: holds(168_584), long: true},
		{algo: "zab-epochfirst", want: violated("committed transactions stay", 12)},
		{algo: "zab-epochfirst", setting: atOnce, want: violated("committed transactions stay", 11)},
		{algo: "zab-epochfirst", setting: restarts(0), want: holds(24_192)},
		{algo: "zab", setting: powerFailures(1), want: holds(1_196_977), long: true},
		{algo: "zab", setting: both(powerFailures(1), atOnce), want: holds(231_657), long: true},
		{algo: "zab-nosync", want: violated("committed transactions stay", 12), long: true},
		{algo: "zab-nosync", setting: atOnce, want: violated("committed transactions stay", 11), long: true},
		{algo: "zab-nosync", setting: both(powerFailures(0), restarts(0)), want: holds(26_062)},
		{algo: "zab-nosync", setting: powerFailures(0), want: holds(256_462), long: true},
		{algo: "zab-nosync", setting: both(powerFailures(0), atOnce), want: holds(97_843), long: true},
	}
}
