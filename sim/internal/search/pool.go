package search

import (
	"bufio"
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// An execution needs a whole process, so other cores are used by other processes. A helper sends a greeting, and then a result for
// each job, as lines of JSON. Whatever goes wrong with it, this process executes its jobs instead.

// Helper is the connection to a process that runs Serve. Close ends the process.
type Helper = io.ReadWriteCloser

// greeting shows that a helper has the same test: it is the outcome of the first execution.
type greeting struct {
	Hash  uint64
	Shape plan.Shape
}

func greetingOf(r *world.Result) greeting { return greeting{r.Hash, r.Shape} }

// Serve executes the jobs of another process until that ends.
func (s *Search) Serve(jobs io.Reader, results io.Writer) {
	r := s.newRunner()
	in, out := json.NewDecoder(jobs), json.NewEncoder(results)
	err := out.Encode(greetingOf(r.run(job{Plan: plan.Plan{Seed: s.Seed}, Repeats: true})))
	for err == nil {
		var j job
		err = in.Decode(&j)
		if err == nil {
			err = out.Encode(r.run(j))
		}
	}
}

// pool executes jobs in any order, and returns their results in the order of the jobs.
type pool struct {
	runner    *runner
	greeting  greeting
	jobs      []*pending
	helpers   []*helper
	lines     chan line
	complaint string
}

type pending struct {
	job
	isGiven bool // to a helper
	result  *world.Result
}

type helper struct {
	Helper
	isReady, isLost bool
	jobs            []*pending
}

// line is a line from a helper. It is nil at the end.
type line struct {
	from *helper
	text []byte
}

func (p *pool) add(j job) { p.jobs = append(p.jobs, &pending{job: j}) }

// addFirst adds a job that comes before all others.
func (p *pool) addFirst(j job) { p.jobs = slices.Insert(p.jobs, 0, &pending{job: j}) }

func (p *pool) enlist(helpers []Helper) {
	p.lines = make(chan line, lookahead+2*len(helpers)) // no reader ever waits
	for _, conn := range helpers {
		h := &helper{Helper: conn}
		p.helpers = append(p.helpers, h)
		go h.read(p.lines) // it runs during executions, so it must use nothing that nodes can use too, such as encoding/json
	}
}

func (h *helper) read(lines chan<- line) {
	r := bufio.NewReader(h)
	for {
		text, err := r.ReadBytes('\n')
		if err != nil {
			lines <- line{from: h}
			return
		}
		lines <- line{h, text}
	}
}

// patience is how long this process waits for a result before it executes the job itself.
const patience = 10 * time.Second

// take removes the oldest job, and returns it with its result.
func (p *pool) take() (job, *world.Result) {
	oldest := p.jobs[0]
	for oldest.result == nil {
		for len(p.lines) > 0 {
			p.receive(<-p.lines)
		}
		p.distribute()
		switch own := p.ungiven(); {
		case oldest.result != nil:
		case own != nil:
			own.result = p.runner.run(own.job)
		default:
			p.await(oldest)
		}
	}
	p.jobs = p.jobs[1:]
	return oldest.job, oldest.result
}

func (p *pool) await(oldest *pending) {
	select {
	case l := <-p.lines:
		p.receive(l)
	case <-time.After(patience):
		oldest.result = p.runner.run(oldest.job)
	}
}

func (p *pool) ungiven() *pending {
	i := slices.IndexFunc(p.jobs, func(j *pending) bool { return !j.isGiven && j.result == nil })
	if i < 0 {
		return nil
	}
	return p.jobs[i]
}

// distribute gives each helper enough jobs for the time in which this process executes one of its own.
func (p *pool) distribute() {
	depth := min(8, max(2, lookahead/(len(p.helpers)+1)))
	for _, h := range p.helpers {
		for j := p.ungiven(); j != nil && h.isReady && !h.isLost && len(h.jobs) < depth; j = p.ungiven() {
			j.isGiven = true
			h.jobs = append(h.jobs, j)
			if json.NewEncoder(h).Encode(j.job) != nil {
				p.lose(h, "has ended")
			}
		}
	}
}

func (p *pool) receive(l line) {
	h := l.from
	switch {
	case h.isLost:
	case l.text == nil:
		p.lose(h, "has ended")
	case !h.isReady:
		var g greeting
		h.isReady = json.Unmarshal(l.text, &g) == nil && g.Hash == p.greeting.Hash && g.Shape.Equal(p.greeting.Shape)
		if !h.isReady {
			p.lose(h, "executes the same plan differently, so a printed command may not repeat its failure")
		}
	default:
		result := new(world.Result)
		if len(h.jobs) == 0 || json.Unmarshal(l.text, result) != nil {
			p.lose(h, "sends what cannot be read")
			return
		}
		if result.LacksMemory {
			p.lose(h, "has too little memory")
			h.Close()
			return
		}
		if result.Refusal != "" { // the message of a t.Fatal is only in the process that has called it
			p.lose(h, "has refused an execution")
			h.Close()
			return
		}
		if result.ChangesRealTest { // nobody reads the result of the helper's own test
			result = p.runner.run(h.jobs[0].job)
		}
		h.jobs[0].result = result
		h.jobs = h.jobs[1:]
	}
}

func (p *pool) lose(h *helper, why string) {
	h.isLost = true
	p.complaint = "another process of the test " + why
	for _, j := range h.jobs {
		j.isGiven = false
	}
	h.jobs = nil
}

func (p *pool) close() {
	for _, h := range p.helpers {
		h.Close()
	}
	p.helpers = nil
}
