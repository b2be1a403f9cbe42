package service

import (
	"cmp"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/asagent"
)

// runCommand runs the caulk command on the test and exits, if that command has started this program. It reports
// whether the command is for another test, so that this one must not be searched.
func (test *Test[S]) runCommand(t testcall.Call) (isForAnother bool) {
	if !servicetest.IsCommand() {
		return false
	}
	_, isWanted, err := servicetest.Select(servicetest.Case{Name: t.Name(), IsService: true})
	if isWanted {
		err = servicetest.Run(test.forCommand(t))
	}
	if err != nil {
		t.Fatal(err)
	}
	return true
}

func (test *Test[S]) forCommand(t testcall.Call) servicetest.Test {
	site := append(source.Adapters{}.Site(bubble.CurrentStack()), steps.Frame{})[0]
	return servicetest.Test{Name: t.Name(), Open: func(name string, handlerTime time.Duration) (model.Algorithm, func(), error) {
		test.Options.HandlerTime = cmp.Or(handlerTime, test.Options.HandlerTime)
		untyped, release, err := test.open(t.T)
		host := new(sync.Mutex)
		a := asagent.Test{Name: name, Setup: untyped, Mutex: host, Call: t, Site: site, Adapters: test.adapters(), Search: run}
		return asagent.Algorithm(a), func() {
			host.Lock() // for good: a request of the browser can still be running
			release()
		}, err
	}}
}
