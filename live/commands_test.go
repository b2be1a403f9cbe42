package live_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
	"github.com/caulk-go/caulk/web"
	"github.com/rogpeppe/go-internal/testscript"
)

// algorithms returns the election, and its variant that answers before it saves.
func algorithms() []model.Algorithm {
	return []model.Algorithm{
		{Name: "vote", Agents: 3, Make: func(model.Config) model.System { return system(election()) }},
		{Name: "hasty", Agents: 3, Make: func(model.Config) model.System {
			return with(func(a *adapter) {
				a.Loop.Split, a.Loop.Steps = true, []step{{"send", (*server).send}, {"save", (*server).save}}
			})
		}},
	}
}

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"vote": func() { os.Exit(cli.Main(algorithms())) }})
}

// Every command of caulk works in a separate process, or explains why it does not.
func TestCommands(t *testing.T) {
	longtest.Require(t)
	testscript.Run(t, testscript.Params{Dir: "testdata/script", RequireExplicitExec: true})
}

// Traces of real nodes are rejected, because their states could not be compared.
func TestTracesAreRefused(t *testing.T) {
	sys := system(election())
	if _, err := validate.Check(&sys, nil, nil); err == nil || !strings.Contains(err.Error(), "nor compared with traces") {
		t.Errorf("the error is %v", err)
	}
}

// The web page, which keeps no state between requests, shows the object's fields.
func TestPage(t *testing.T) {
	page := httptest.NewServer(web.Handler(web.Config{
		Algorithms: algorithms(),
		System:     func(context.Context, []string) (model.System, error) { return algorithms()[0].System(model.Config{}) },
	}))
	defer page.Close()
	for range 2 {
		answer, err := http.Post(page.URL+"/api/state", "application/json", strings.NewReader(`{"Path":[{"Label":"campaign 2"}]}`))
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		if err != nil || answer.StatusCode != http.StatusOK || !strings.Contains(string(text), `"voter.term"`) {
			t.Fatalf("the page answers %s, %v: %s", answer.Status, err, text)
		}
	}
}
