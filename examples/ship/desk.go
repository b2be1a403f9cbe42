// Package ship publishes a page on a site. A desk stores what editors submit, and gives one of two
// workers a lease to upload it. docs/running/ship.md turns these agents into a program.
package ship

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// The IDs of the agents. The stand-ins come last.
const (
	DeskID model.ID = 1 // the workers are 2 and 3
	SiteID model.ID = 4
)

// Page is a version of the page.
type Page struct {
	Version int
	Text    string
}

// Msg is the body of every message.
type Msg struct {
	Type  string // Submit, Saved; Offer, Accept, Grant, Done; Upload, Stored
	Token int    // of a lease
	Page  Page
}

// Kind names the message in paths.
func (m Msg) Kind() string { return m.Type }

type envelope = model.Message[Msg]

func send(to model.ID, body Msg) []envelope { return []envelope{{To: to, Body: body}} }

// Desk is the state of the desk.
type Desk struct {
	Page      Page // the latest
	Published int  // the latest version that the site has stored
	Token     int  // of the latest offer: 1, 2, 3 and so on
	Lease     model.Countdown
}

type desk struct{ lastToken, leaseTicks int }

func (desk) Fresh(model.ID, []model.ID, int) (Desk, []envelope) { return Desk{}, nil }

// Persist keeps everything, so a running lease begins again after a restart.
func (desk) Persist(s Desk) Desk { return s }

func (desk) Restart(_ model.ID, _ []model.ID, _ int, s Desk) (Desk, []envelope) { return s, nil }

func (desk) Receive(s Desk, m envelope) (Desk, []envelope) {
	switch b := m.Body; {
	case b.Type == "Submit":
		s.Page = Page{s.Page.Version + 1, b.Page.Text}
		return s, send(m.From, Msg{Type: "Saved", Page: Page{Version: s.Page.Version}})
	case b.Type == "Accept" && b.Token == s.Token:
		s.Lease.Start()
		return s, send(m.From, Msg{"Grant", s.Token, s.Page})
	case b.Type == "Done" && b.Token == s.Token:
		s.Published = b.Page.Version
		s.Lease.Stop()
	}
	return s, nil
}

func (d desk) Actions() []model.Action[Desk, Msg] {
	awaits := func(s Desk) string { return fmt.Sprint("an answer to offer ", s.Token) }
	return []model.Action[Desk, Msg]{
		{Name: "offer", Kind: model.Timer, Do: d.offer, Awaits: awaits},
		model.Expiry[Desk, Msg]("lease ends", d.leaseTicks, func(s *Desk) *model.Countdown { return &s.Lease }, nil),
	}
}

// offer asks the workers in turn, until the page is published. It is the only retry of the
// protocol.
func (d desk) offer(s Desk) (Desk, []envelope, bool) {
	if s.Published == s.Page.Version || s.Lease.Running() || s.Token == d.lastToken {
		return s, nil, false
	}
	s.Token++
	worker := model.ID(2 + s.Token%2)
	return s, send(worker, Msg{Type: "Offer", Token: s.Token}), true
}
