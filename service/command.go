package service

import (
	"cmp"
	"os"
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

// runCommand runs the caulk command on the test and exits, if that command has started this program.
func (test *Test[S]) runCommand(t testcall.Call) {
	if os.Getenv(servicetest.CommandVariable) == "" {
		return
	}
	t.Fatal(servicetest.Run(test.forCommand(t)))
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
