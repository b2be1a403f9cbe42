package isr

// Mistake switches on one wrong line. It is a value of the parameter "mistake".
type Mistake int

// The mistakes.
const (
	None                     Mistake = iota
	HWIgnoresProposed                // the HW does not wait for a follower that is only proposed
	TruncateToHW                     // a follower cuts its log to its own HW in each new epoch
	DivergeByOffsetOnly              // the leader compares the end of a follower's log, but not its last epoch
	AlterSkipsPartitionEpoch         // the controller accepts a proposal of an older partition epoch
	RestartKeepsEpoch                // a leader that has restarted goes on in its epoch
	RefusalKeepsEpoch                // a refusal does not raise the partition epoch
	AckDuplicateAtOnce               // the leader answers a repeated request before the HW has passed its record
	MoveEndsOnAdded                  // a reassignment waits only for the added replicas; it needs move=1
	ProgressBeforeCheck              // the leader counts a fetch before it has checked the follower's log
	mistakeCount
)

// Mistakes names the mistakes in order, without None.
var Mistakes = []string{
	"hw-ignores-proposed",
	"truncate-to-hw",
	"diverge-by-offset-only",
	"alter-skips-partition-epoch",
	"restart-keeps-epoch",
	"refusal-keeps-epoch",
	"ack-duplicate-at-once",
	"move-ends-on-added",
	"progress-before-check",
}
