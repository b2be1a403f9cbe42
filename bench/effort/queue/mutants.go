package queue

// mutant is a planted mistake, or 0.
type mutant int

const (
	restartForgetsEpoch mutant = iota + 1
	staleSync
	longestLog
	syncKeepsTail
	newerAndLonger
	restartForgetsSynced
	staleAppend
	newerOrLonger

	appendWithGap
	winnerNotSynced
	restartsAsPrimary
	retryOfOlderEpoch
)

// Bug is a real bug of the design, or a planted mistake.
type Bug struct {
	Name   string
	Params map[string]int // of Algorithm
}

// Bugs returns them all. The names of those that hunts often miss begin with "hard-".
func Bugs() []Bug {
	unfixed := func(name string, fix int) Bug { return Bug{name, map[string]int{"fix": fix}} }
	planted := func(name string, m mutant) Bug { return Bug{name, map[string]int{"mutant": int(m)}} }
	return []Bug{
		unfixed("applied-twice", 0),
		unfixed("hard-lost-job", 1),
		unfixed("hard-ten-moves", 2),
		planted("hard-restart-forgets-epoch", restartForgetsEpoch),
		planted("hard-stale-sync", staleSync),
		planted("hard-longest-log", longestLog),
		planted("hard-sync-keeps-tail", syncKeepsTail),
		planted("hard-newer-and-longer", newerAndLonger),
		planted("hard-restart-forgets-synced", restartForgetsSynced),
		planted("hard-stale-append", staleAppend),
		planted("hard-newer-or-longer", newerOrLonger),
		planted("append-with-gap", appendWithGap),
		planted("winner-not-synced", winnerNotSynced),
		planted("restarts-as-primary", restartsAsPrimary),
		planted("retry-of-older-epoch", retryOfOlderEpoch),
	}
}
