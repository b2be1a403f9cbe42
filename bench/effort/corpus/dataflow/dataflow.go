// Package dataflow models a stream processor with exactly-once output in the style of Apache Flink, with ten mistakes that a
// parameter selects.
//
// Two sources read words from a replayable input, and send each word to the worker that counts it. A coordinator takes
// checkpoints, two at a time at most, with barriers that the workers align. A worker keeps its counts in immutable tables,
// compacts them, and uploads only the tables that a file store lacks. The coordinator removes the files that are no longer
// needed. A worker's output goes to a broker in transactions, which are prepared for a checkpoint and committed after it. To
// recover from a suspected failure, or to change the number of workers, the coordinator starts a new attempt from the latest
// checkpoint while the old attempt may still run. Messages are reordered, lost and duplicated, and every process but the file
// store can restart.
//
// The model leaves out event time and windows, unaligned checkpoints, savepoints, the recovery of only a part of the job,
// flow control, the election of the coordinator, timeouts of transactions, the removal of leaked files, and progress.
package dataflow

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Mistakes contains the names of the mistakes. The name at index i belongs to mistake i+1.
var Mistakes = []string{
	"outcomes-not-persisted",
	"late-ack-lowers-use",
	"stale-files-restored",
	"alignment-carries-over",
	"compacted-table-last",
	"checkpoint-id-reused",
	"retired-worker-ignored",
	"source-forgets-attempt",
	"trigger-answered-twice",
	"forgets-by-position",
}

// A mistake is a value of the parameter "mistake", in the order of Mistakes.
type mistake int

const (
	outcomesNotPersisted mistake = iota + 1
	lateAckLowersUse
	staleFilesRestored
	alignmentCarriesOver
	compactedTableLast
	checkpointIDReused
	retiredWorkerIgnored
	sourceForgetsAttempt
	triggerAnsweredTwice
	forgetsByPosition
)

const (
	coordinatorID model.ID = iota + 1
	brokerID
	storeID
)

var (
	sourceIDs = []model.ID{4, 5}
	workerIDs = []model.ID{6, 7}
	words     = []string{"ant", "bee"}
)

type message = model.Message[any]

func send(to model.ID, body any) []message {
	return model.Send(to, body)
}

// job is the configuration that all agents share.
type job struct {
	records     int
	checkpoints int
	rescales    int
	mistake     mistake
}

// A record is a position in the input of a source.
type record struct {
	Source model.ID
	Offset int
}

func (r record) word() string {
	return words[(slices.Index(sourceIDs, r.Source)+r.Offset)%len(words)]
}

// A plan describes one attempt to run the job. Attempts have increasing numbers.
type plan struct {
	Attempt int
	Workers []model.ID
}

func firstPlan() plan {
	return plan{Attempt: 1, Workers: slices.Clone(workerIDs)}
}

// owner returns the worker that counts a word.
func (p plan) owner(word string) model.ID {
	return p.Workers[slices.Index(words, word)%len(p.Workers)]
}

// heir returns the worker that settles the transactions which a worker has left in earlier attempts.
func (p plan) heir(worker model.ID) model.ID {
	return p.Workers[slices.Index(workerIDs, worker)%len(p.Workers)]
}

// Algorithm is the job with its faults. The parameter "mistake" is 0 for the correct design, and i+1 for Mistakes[i].
var Algorithm = model.Algorithm{
	Name:    "dataflow",
	Summary: "a stream processor with incremental checkpoints, rescaling and transactional output",
	Source:  "Carbone and others, State Management in Apache Flink",
	Params: []model.Param{
		{Name: "records", Doc: "how many records each source reads", Default: 3, Min: 1, Max: 9, IsSize: true},
		{Name: "checkpoints", Doc: "how many checkpoints the coordinator starts", Default: 4, Min: 1, Max: 9, IsSize: true},
		{Name: "rescales", Doc: "how often the number of workers can change", Default: 2, Max: 9, IsSize: true},
		{Name: "timeouts", Doc: "how many timers can expire", Default: 3, Min: 1, Max: 9, IsSize: true},
		{Name: "mistake", Doc: "0 for the correct design, or the number of a mistake", Max: len(Mistakes)},
	},
	Make: system,
}

func system(config model.Config) model.System {
	j := job{
		records:     config.Params["records"],
		checkpoints: config.Params["checkpoints"],
		rescales:    config.Params["rescales"],
		mistake:     mistake(config.Params["mistake"]),
	}
	agents := []model.Node{model.Of(coordinator{j}), model.Of(broker{j}), model.Of(store{})}
	for range sourceIDs {
		agents = append(agents, model.Of(source{j}))
	}
	for range workerIDs {
		agents = append(agents, model.Of(worker{j}))
	}
	return model.System{
		Agents:  agents,
		Network: model.Bag,
		Lossy:   true,
		Restart: slices.Concat([]model.ID{coordinatorID, brokerID}, sourceIDs, workerIDs),
		Budgets: map[model.Budget]int{
			model.Timeouts:   config.Params["timeouts"],
			model.Drops:      1,
			model.Duplicates: 1,
			model.Restarts:   1,
		},
		Properties: []model.Property{
			model.Always("records are published exactly once", exactlyOnce),
			model.Always("published counts are exact", exactCounts),
			model.Always("the latest checkpoint has its files", filesExist),
			model.Sometimes("a later attempt publishes", hasLaterOutput),
		},
	}
}
