package xsync

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// In Speculator, a client does not wait for the answer of the file server. It predicts the
// answer from its cache, takes a checkpoint, and continues. If the prediction was wrong,
// everything that depends on it is rolled back. Section numbers refer to the SOSP 2005
// paper.

// Speculation selects the precautions of a speculating client. The correct algorithm has both.
type Speculation struct {
	Buffers    bool // the output of a speculative process is buffered (section 4.1)
	Propagates bool // a process that reads from a speculative one becomes speculative (section 4.3)
}

// FileMessage is a message between the client, the file server and the screen.
type FileMessage = model.Message[Body]

// Body is the content of a FileMessage.
type Body interface{ model.Detailer }

// The messages.
type (
	// Check asks the server whether the cached version is current.
	Check struct{ Version int }

	// Answer is the current version.
	Answer struct{ Version int }

	// Print shows a version on the screen.
	Print struct{ Version int }
)

// Detail is the version: v1.
func (m Check) Detail() string { return fmt.Sprintf("v%d", m.Version) }

// Detail is the version: v1.
func (m Answer) Detail() string { return fmt.Sprintf("v%d", m.Version) }

// Detail is the version: v1.
func (m Print) Detail() string { return fmt.Sprintf("v%d", m.Version) }

const server model.ID = 3

// File is the state of the file server: the version of the file.
type File int

type fileServer struct{ changes int }

func (fileServer) Fresh(model.ID, []model.ID, int) (File, []FileMessage) { return 1, nil }

func (fileServer) Receive(s File, m FileMessage) (File, []FileMessage) {
	return s, []FileMessage{{To: m.From, Body: Answer{int(s)}}}
}

// Actions lets another client write the file.
func (f fileServer) Actions() []model.Action[File, Body] {
	return []model.Action[File, Body]{{Name: "change", Kind: model.Input, Do: func(s File) (File, []FileMessage, bool) {
		return s + 1, nil, int(s) <= f.changes
	}}}
}

// Label is the version.
func (fileServer) Label(s File) string { return fmt.Sprintf("v%d", int(s)) }

// Client is the state of the client: its cache, and two processes. Process p reads the file,
// and q reads from p.
type Client struct {
	Cached int
	Asking bool // the guess of p is being checked
	Opens  int  // how often the file was opened
	P, Q   Reader
	Held   []int // buffered output: versions that were printed speculatively

	Confirmed []int // versions that the server has confirmed
}

// Reader is the state of a process: the version that it has read, or 0.
type Reader struct {
	Version int
	Guessed bool // it is rolled back if p's guess was wrong
	Printed bool
}

type client struct {
	Speculation
	opens int
}

func (client) Fresh(model.ID, []model.ID, int) (Client, []FileMessage) { return Client{Cached: 1}, nil }

func (c client) Actions() []model.Action[Client, Body] {
	step := func(name string, do func(Client) (Client, []FileMessage, bool)) model.Action[Client, Body] {
		return model.Action[Client, Body]{Name: name, Kind: model.Step, Do: do}
	}
	return []model.Action[Client, Body]{
		step("p guesses", func(s Client) (Client, []FileMessage, bool) {
			enabled := !s.Asking && s.Opens < c.opens
			s.Asking, s.Opens = true, s.Opens+1
			s.P = Reader{Version: s.Cached, Guessed: true}
			return s, []FileMessage{{To: server, Body: Check{s.Cached}}}, enabled
		}),
		step("p tells q", func(s Client) (Client, []FileMessage, bool) {
			enabled := s.P.Version != 0 && s.Q.Version != s.P.Version
			s.Q = Reader{Version: s.P.Version, Guessed: s.P.Guessed && c.Propagates}
			return s, nil, enabled
		}),
		step("p prints", func(s Client) (Client, []FileMessage, bool) {
			r, sent, enabled := c.print(&s, s.P)
			s.P = r
			return s, sent, enabled
		}),
		step("q prints", func(s Client) (Client, []FileMessage, bool) {
			r, sent, enabled := c.print(&s, s.Q)
			s.Q = r
			return s, sent, enabled
		}),
	}
}

// print prints what a process has read. Speculative output is buffered.
func (c client) print(s *Client, r Reader) (Reader, []FileMessage, bool) {
	enabled := r.Version != 0 && !r.Printed
	r.Printed = true
	if r.Guessed && c.Buffers {
		s.Held = append(slices.Clone(s.Held), r.Version)
		return r, nil, enabled
	}
	return r, []FileMessage{{To: screen, Body: Print{r.Version}}}, enabled
}

// Receive handles the server's answer. If the guess was wrong, everything that depends on
// it is rolled back, and p reads the file again.
func (c client) Receive(s Client, m FileMessage) (Client, []FileMessage) {
	answer, ok := m.Body.(Answer)
	if !ok {
		return s, nil
	}
	current := answer.Version
	correct := s.P.Version == current
	s.Asking, s.Cached, s.Confirmed = false, current, append(slices.Clone(s.Confirmed), current)
	var sent []FileMessage
	if correct {
		for _, v := range s.Held {
			sent = append(sent, FileMessage{To: screen, Body: Print{v}})
		}
		s.P.Guessed, s.Q.Guessed = false, false
	} else {
		s.P = Reader{Version: current}
		if s.Q.Guessed {
			s.Q = Reader{}
		}
	}
	s.Held = nil
	return s, sent
}

// Label is what p and q have read, with ? for a guess.
func (client) Label(s Client) string { return s.P.label() + s.Q.label() + " " }

func (r Reader) label() string {
	switch {
	case r.Version == 0:
		return "-"
	case r.Guessed:
		return fmt.Sprintf("%d?", r.Version)
	}
	return fmt.Sprint(r.Version)
}

// Display is the state of the screen: the versions that were printed.
type Display []int

type display struct{}

func (display) Fresh(model.ID, []model.ID, int) (Display, []FileMessage) { return nil, nil }
func (display) Receive(s Display, m FileMessage) (Display, []FileMessage) {
	if b, ok := m.Body.(Print); ok {
		s = append(slices.Clone(s), b.Version)
	}
	return s, nil
}

// Label is the versions.
func (display) Label(s Display) string { return fmt.Sprint([]int(s)) }

// onlyConfirmed requires that the screen shows only confirmed versions.
func onlyConfirmed() model.Property {
	p := model.Always("only confirmed versions are shown", func(v model.View) error {
		confirmed := model.StateOf[Client](v, machine).Confirmed
		for _, version := range model.StateOf[Display](v, screen) {
			if !slices.Contains(confirmed, version) {
				return fmt.Errorf("the screen shows version %d, which the server never confirmed", version)
			}
		}
		return nil
	})
	p.Doc = "the server has confirmed every version on the screen"
	return p
}

const docSpeculator = `Speculator: a client does not wait for the file server to confirm that its
cached copy is current. Process p guesses that it is, and continues. It passes
the version to process q, and both print it; this output is buffered. If the
server confirms the guess, the output is released. Otherwise p and everything
that depends on its guess are rolled back. Agent 1 is the client, agent 2 its
screen, and agent 3 the server, whose file another client may change.

    - speculator-leak prints a guess before the server confirms it.
    - speculator-pipe does not track that q depends on p's guess: q is not
      rolled back, and its output is not buffered.

Labels: the version that p and q have read, with ? for a guess and - for none;
the versions on the screen; the one on the server.`

func speculator(name, summary, bug string, g Speculation) model.Algorithm {
	a := model.Algorithm{
		Name:    name,
		Summary: summary,
		Doc:     docSpeculator,
		Source:  `Nightingale et al., "Speculative Execution in a Distributed File System" (SOSP 2005), section 4`,
		Twins:   []string{"speculator"},
		Bug:     bug,
		Params: []model.Param{
			{Name: "opens", Doc: "how often p opens the file", Default: 2, Min: 1, Max: 3, IsSize: true},
			{Name: "changes", Doc: "how often another client changes the file", Default: 1, Min: 0, Max: 3, IsSize: true},
		},
		Make: func(c model.Config) model.System {
			return model.System{
				Agents: []model.Node{model.Named("desk", model.Of(client{g, c.Params["opens"]})), model.Named("wall", model.Of(display{})), model.Named("file server", model.Of(fileServer{c.Params["changes"]}))},
				Properties: []model.Property{
					onlyConfirmed(),
					model.Sometimes("q shows a correct guess", func(v model.View) bool {
						s := model.StateOf[Client](v, machine)
						return s.Q.Printed && !s.Q.Guessed && slices.Contains(model.StateOf[Display](v, screen), 1)
					}),
				},
				Bodies: []any{Check{}, Answer{}, Print{}},
			}
		},
	}
	if bug == "" {
		a.Twins = []string{"speculator-leak", "speculator-pipe"}
	}
	return a
}

func speculators() []model.Algorithm {
	return []model.Algorithm{
		speculator("speculator", "a client that speculates on its cached copy, and rolls back if it is stale", "", Speculation{Buffers: true, Propagates: true}),
		speculator("speculator-leak", "speculator that prints unconfirmed guesses",
			"a guess is printed before the server has confirmed it", Speculation{Propagates: true}),
		speculator("speculator-pipe", "speculator that does not track dependencies between processes",
			"a process prints what it received from another process that had guessed", Speculation{Buffers: true}),
	}
}
