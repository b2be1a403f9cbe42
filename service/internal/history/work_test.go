package history

import (
	"testing"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// countingEngine owes what a test tells it.
type countingEngine struct {
	owed int64
}

func (e *countingEngine) OpenAccount() { e.owed = 0 }

func (e *countingEngine) TakeWork() int64 {
	owed := e.owed
	e.owed = 0
	return owed
}

func TestWorkOfCommands(t *testing.T) {
	engine := &countingEngine{owed: 1 << 30} // of an earlier search
	plain, counting := &fake.Fake{}, &fake.Fake{Accountant: engine}
	var m Meter
	for i, c := range []struct {
		request fake.Request
		waits   bool
		want    Work
	}{
		{fake.Request{Fake: plain}, false, commandWork},
		{fake.Request{Fake: plain, Session: "s"}, false, sessionWork},
		{fake.Request{Fake: plain, Session: "s"}, true, commandWork},
		{fake.Request{Fake: counting, Session: "s"}, false, countedWork + 7},
		{fake.Request{Fake: counting, Session: "s"}, true, countedWork + 7},
	} {
		before := m.Work
		m.openAccount(c.request.Fake)
		engine.owed += 7
		m.chargeCommand(&c.request, c.waits)
		if got := m.Work - before; got != c.want {
			t.Errorf("command %d costs %d, want %d", i, got, c.want)
		}
	}
}
