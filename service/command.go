package service

import (
	"cmp"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/source"
	"github.com/caulk-go/caulk/internal/steps"
	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/asagent"
)

// runCommand runs the caulk command on the test and exits, if that command has started this program.
func (test *Test[S]) runCommand(t testcall.Call) {
	if os.Getenv(servicetest.CommandVariable) == "" {
		return
	}
	mark := func(text string) {
		if err := os.WriteFile(os.Getenv(servicetest.ReachedVariable), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	mark("running")
	status := 2
	if servicetest.Command != nil {
		status = servicetest.Command(test.forCommand(t))
	} else {
		fmt.Fprintln(os.Stderr, "caulk: this command is older than the caulk in go.mod: install that version of github.com/caulk-go/caulk/cmd/caulk")
	}
	mark("")
	os.Exit(status)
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
