package purity

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// Runs come in pairs, and the second of a pair mirrors the first: where one takes the first agent, message,
// action or choice, the other takes the last. A variable that is written only once usually records who has won a race. So
// it gets another value in a process that makes the second run first.

// movesOfRun limits the length of a run.
const movesOfRun = 60

// result is what a call of user code has returned.
type result struct {
	Call   string
	Text   string // shortened
	Digest uint64 // of the whole text
}

// run makes random moves, and calls only the user code of these moves. It shares nothing with other runs. So if that code is pure, its
// results depend only on its number.
type run struct {
	sys     *model.System
	caller  *call.Caller
	stepper *stepper.Stepper
	random  *rand.Rand
	pause   func() // after each move

	hasTexts   bool // otherwise its only result is a digest of all, which is much faster
	isMirrored bool
	isExtreme  bool // it always takes the first alternative, so that its mirror takes the last
	results    []result
}

// makeRuns returns the results of some pairs of runs, by the number of the run. In the second child, the mirror comes first in each pair.
func makeRuns(sys *model.System, pairs int, asked *request, pause func()) [][]result {
	all := make([][]result, 2*pairs)
	for number := range all {
		if asked.IsSecond {
			number ^= 1
		}
		pair := uint64(number / 2)
		r := run{sys: sys, random: rand.New(rand.NewPCG(pair, 0)), pause: pause, hasTexts: asked.WantsTexts, isMirrored: number%2 == 1, isExtreme: pair == 0}
		if err := r.make(); err != nil {
			r.record("the run", "it ends with an error") // its text can have an address
		}
		all[number] = r.results
	}
	return all
}

func (r *run) make() (err error) {
	if r.caller, err = call.New(r.sys, call.NoLimit); err != nil {
		return err
	}
	if r.isMirrored {
		r.caller.Reverse()
	}
	r.stepper = stepper.With(r.caller, r.sys, call.NoLimit)
	return r.caller.Watched(r.makeMoves)
}

func (r *run) makeMoves() error {
	var before stepper.State
	at, err := r.stepper.StartAt(r.mirroredIndex(len(r.sys.AllStarts())))
	if err != nil {
		return err
	}
	for _, id := range r.sys.Population() {
		r.record("Fresh or Start of "+r.sys.NameOf(id), r.stateText(at, id))
	}
	r.record("Fresh or Start", "they send "+r.textOf(r.stepper.Network(at)))
	for range movesOfRun {
		if !r.evaluate(before, at) {
			return nil
		}
		r.caller.Paused(r.pause)
		before = at
		if at, err = r.move(at); err != nil {
			return err
		}
		if at.IsZero() {
			r.evaluateKinds(before, func(k model.PropertyKind) bool { return k == model.KindAtEnd })
			return nil
		}
	}
	return nil
}

// evaluate records what the observer, the properties and the boundary say about a state. It reports whether a search would go on from there.
func (r *run) evaluate(before, at stepper.State) bool {
	if r.sys.Observer != nil {
		r.record("the observer", canonical.Format(r.stepper.Memory(at)))
	}
	failures := append(r.stepper.Failures(at), r.stepper.StepFailures(before, at)...)
	for _, p := range r.sys.Properties {
		fails := slices.ContainsFunc(failures, func(f stepper.Failure) bool { return f.Property == p.Name })
		r.recordProperty(p.Name, map[bool]string{false: "it is not violated", true: "it is violated"}[fails])
	}
	r.evaluateKinds(at, func(k model.PropertyKind) bool { return k == model.KindSometimes || k.Liveness() })
	isWithin, _ := r.stepper.Within(at) // after an error, it is false
	r.record("the boundary or Halted", fmt.Sprint("the run goes on: ", isWithin && failures == nil))
	return isWithin && failures == nil
}

func (r *run) evaluateKinds(at stepper.State, isWanted func(model.PropertyKind) bool) {
	for _, p := range r.sys.Properties {
		if isWanted(p.Kind) {
			applies, holds, _ := r.stepper.Satisfies(at, p.Name) // after an error, both are false
			r.recordProperty(p.Name, fmt.Sprintf("it applies: %t, and is true: %t", applies, holds))
		}
	}
}

// candidate stands for the moves of one kind that an agent may have.
type candidate struct {
	kind    model.MoveKind
	agent   model.ID
	message *call.Envelope // or nil
}

// move makes a move, and returns the next state. That is zero if there is no move, or if the handler panics.
func (r *run) move(at stepper.State) (stepper.State, error) {
	for _, group := range r.candidates(at) {
		for len(group) > 0 {
			i := r.mirroredIndex(len(group))
			c := group[i]
			group = slices.Delete(group, i, i+1)
			moves, err := r.stepper.Make(at, c.kind, c.agent, c.message)
			if err != nil {
				return stepper.State{}, err
			}
			r.recordMoves(at, c, moves)
			if len(moves) > 0 {
				return moves[r.index(len(moves))].Next, nil
			}
		}
	}
	return stepper.State{}, nil
}

// candidates returns the deliveries, the other moves and the faults, in the order in which to try these groups.
func (r *run) candidates(at stepper.State) [][]candidate {
	messages := slices.CompactFunc(at.Envelopes(), func(a, b call.Envelope) bool {
		isSameQueue := r.sys.Network.Ordered() && a.From == b.From && a.To == b.To
		return a == b || isSameQueue
	})
	var deliveries, others, faults []candidate
	for _, kind := range model.MoveKinds() {
		var own, withMessages []candidate
		for _, id := range r.sys.Population() {
			if kind.Global() || kind.Concerns(r.sys, id) {
				own = append(own, candidate{kind, id, nil})
			}
		}
		for i, m := range messages {
			if kind.OfMessage() && kind.Concerns(r.sys, m.To) {
				withMessages = append(withMessages, candidate{kind, m.To, &messages[i]})
			}
		}
		if kind.Fault() {
			faults = slices.Concat(faults, own, withMessages)
		} else {
			others, deliveries = append(others, own...), append(deliveries, withMessages...)
		}
	}
	// Most systems need more deliveries than timers to get anywhere, and few faults.
	switch n := r.random.IntN(8); {
	case n == 0 && !r.isExtreme:
		return [][]candidate{faults, deliveries, others}
	case n < 3:
		return [][]candidate{others, deliveries, faults}
	}
	return [][]candidate{deliveries, others, faults}
}

// index chooses among alternatives that the Caller has already mirrored.
func (r *run) index(n int) int {
	if r.isExtreme {
		return 0
	}
	return r.random.IntN(n)
}

func (r *run) mirroredIndex(n int) int {
	if r.isMirrored {
		return n - 1 - r.index(n)
	}
	return r.index(n)
}

func (r *run) recordMoves(at stepper.State, c candidate, moves []stepper.Choice) {
	if c.kind.Handler() == "" {
		return
	}
	texts := []string{"nothing is possible"}
	if len(moves) > 0 {
		texts = nil
	}
	count := 0
	for _, m := range moves {
		if m.Panic != nil {
			texts = append(texts, m.Move.Action+" panics")
			continue
		}
		count += len(m.Sent)
		texts = append(texts, strings.TrimSpace(fmt.Sprintf("%s %s gives the state %s, and sends %s", m.Move.Action, m.Move.Choice, r.stateText(m.Next, c.agent), r.textOf(r.stepper.Messages(m.Sent)))))
	}
	site := ""
	if r.hasTexts {
		site = r.caller.SiteOf(c.kind, c.agent, at.Local(c.agent), c.message).String()
	}
	r.record(site, strings.Join(texts, "; "))
	r.record(site, fmt.Sprintf("it has %d outcomes, with %d messages", len(moves), count)) // this is the same with any nonce of the setup
}

func (r *run) textOf(messages []model.Message[any]) string {
	var texts []string
	for _, m := range messages {
		texts = append(texts, canonical.Format(m.Body)+" to "+r.sys.NameOf(m.To))
	}
	return cmp.Or(strings.Join(texts, ", "), "nothing")
}

func (r *run) stateText(at stepper.State, id model.ID) string {
	if !call.GetsCopies(r.sys.Node(id)) { // an object can have fields that do not count
		return "of a library"
	}
	return canonical.Format(r.stepper.Local(at, id).State)
}

func (r *run) recordProperty(name, text string) { r.record(fmt.Sprintf("the property %q", name), text) }

func (r *run) record(call, text string) {
	const longest = 400
	digest := fnv.New64a()
	digest.Write([]byte(text))
	if !r.hasTexts {
		for _, earlier := range r.results {
			digest.Write(binary.LittleEndian.AppendUint64(nil, earlier.Digest))
		}
		r.results = append(r.results[:0], result{Digest: digest.Sum64()})
		return
	}
	r.results = append(r.results, result{printable.Shorten(call, longest), printable.Shorten(text, longest), digest.Sum64()})
}
