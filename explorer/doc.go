// Package explorer searches every state that a system can reach.
//
// A test with package scenario needs only two verdicts from here: [Holds] and [Violated].
// A program of its own needs a few more names:
//
//		report, err := explorer.Explore(ctx, sys, explorer.Options{})
//
//	  - [Explore] searches a model.System. Package model lists the methods that its agents can have.
//	  - The zero [Options] ask for all states. For a system that is too large for that, set Options.Effort.
//	  - The [Report] has a [Verdict]. Its [Violation] names the property, and has the path to it.
//	  - A [Caveat] is a reason to doubt a search without a violation, such as a property that had nothing to check.
//	  - If the verdict is [Incomplete], [Report.EndedBy] returns the limit that has ended the search.
//
// [ExploreTwins] checks that a fix cures a bug, [Compare] compares the reports of two versions, and [Merge] combines
// those of random searches. The other types are parts of Options and of Report.
//
// Explore starts in the start states of the system, and makes every possible move in every
// state. It stops after the first level in which a property is violated, and reports a shortest
// path. The report does not depend on the number of workers. A long search can write checkpoints,
// from which it can be resumed.
package explorer
