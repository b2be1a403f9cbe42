package renamed

import (
	"regexp"
	"sync"
)

var properties = sync.OnceValue(func() []rule {
	return []rule{
		property(`manager (\d+) learns the decision`, "manager $1 learns"),
		property("committed entries stay", "committed stays"),
		property("no value is processed twice", "no value is done twice"),
		property("all values are processed", "all is done"),
		property("all values are eventually processed", "all gets done"),
		property("every call is executed everywhere, at different times", "all is executed everywhere, at different times"),
		property("a master is eventually elected", "a master at last"),
		property("every update arrives everywhere", "all is seen everywhere"),
		property("every transaction is applied", "all is applied"),
		property("every transaction is eventually applied", "all gets applied"),
		property("no output depends on a lost write", "nothing seen is taken back"),
		property("only confirmed versions are shown", "nothing shown was but a guess"),
		property("q shows a correct guess", "a guess of q was right, and shown"),
		property("pages do not depend on timing", "the same pages"),
		property("complete, or marked as partial", "whole, or said to be partial"),
		property("copying ends", "the copying ends"),
	}
})

// labels has the rules by the name of an algorithm up to the first dash.
var labels = sync.OnceValue(func() map[string][]rule {
	synod := []rule{
		message("Promise", `(;n=\d+) .*`, "Promise", "$2"),
		message("Accept", `(;n=\d+) .*`, "Accept", "$2"),
		kind("Recovery", "Recover"),
		kind("RecoveryResponse", "Recovered"),
	}
	raft := []rule{kind("VoteGranted", "Vote")}
	return map[string][]rule{
		"mark4": synod,
		"mark5": synod,
		"mark6": synod,
		"mark7": {
			message("Request", `(;r=\d+) .*`, "Ask", "$2"),
			message("Response", `(;r=\d+) .*`, "Answer", "$2"),
			kind("Chosen", "Decided"),
			kind("Chosen", "Missed"),
			kind("CatchUp", "Lack"),
		},
		"paxosregister": {
			message("Put", ".*", "Put", ""),
			message("GetOk", ".*", "GetOk", ""),
			message("Prepare", ".*", "Prepare", ""),
			message("Promise", ".*", "Prepared", ""),
			message("Accept", ".*", "AcceptThis", ""),
			message("Accepted", ".*", "Accepted", ""),
			message("Chosen", ".*", "DecidedThat", ""),
		},
		"raft":           raft,
		"raftmembership": raft,
		"xsync":          {message("Output", ";depends on(.*)", "Output", ";knows of$2")},
	}
})

func property(today, former string) rule { return rule{regexp.MustCompile("^" + today + "$"), former} }

// message is the rule for a message in any label: {Kind;1->2;detail}. The details include their
// semicolon, and $2 is the first group of today's.
func message(kind, detail, formerKind, formerDetail string) rule {
	return rule{regexp.MustCompile(`(?s)\{` + kind + `(;\d*->\d+)` + detail + `\}`), "{" + formerKind + "${1}" + formerDetail + "}"}
}

// kind is the rule for a message whose detail is unchanged.
func kind(today, former string) rule { return message(today, "(.*)", former, "$2") }
