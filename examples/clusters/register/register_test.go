package register

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/history"
)

func call(method, value string) (string, error) {
	request, _ := http.NewRequest(method, "http://node1/", strings.NewReader(value))
	response, err := (&http.Client{Timeout: time.Second}).Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func keepsItsValue(w *sim.World) {
	w.Node(func(*sim.Node) { go http.ListenAndServe(":80", Handler("value")) })
	stored := false
	succeeded := w.Sometimes("a value is stored")
	w.Action("put", 3, func(_ *sim.Node, arg int) {
		if _, err := call("PUT", fmt.Sprint(arg)); err == nil {
			w.Note("has stored %d", arg)
			stored = true
			succeeded()
		}
	})
	w.Eventually("it answers", func() error {
		value, err := call("GET", "")
		if err == nil && stored && value == "" {
			w.Fail("no value is lost", "the register is empty")
		}
		return err
	})
}

func isLinearizable(w *sim.World) {
	w.Node(func(*sim.Node) { go http.ListenAndServe(":80", Handler("value")) })
	w.Node(func(*sim.Node) {}) // a client: actions run on all nodes
	h := history.New(w, linear.Spec[string, string, string]{Step: func(value, request string) (next, result string) {
		if written, isPut := strings.CutPrefix(request, "PUT "); isPut {
			return written, ""
		}
		return value, value
	}})
	for _, method := range []string{"PUT", "GET"} {
		w.Action(method, 5, func(_ *sim.Node, arg int) {
			returns := h.Invoke(fmt.Sprint(method, " ", arg))
			if result, err := call(method, fmt.Sprint(arg)); err == nil {
				returns(result)
			}
		})
	}
}

func TestWithSave(t *testing.T) {
	writeFile = Save
	defer func() { writeFile = os.WriteFile }()
	sim.Check(t, sim.Options{Executions: 1000}, keepsItsValue)
}

func TestWithoutCrashes(t *testing.T) {
	sim.Check(t, sim.Options{Without: sim.Crashes | sim.PowerFailures, Executions: 500}, isLinearizable)
}

func TestWithCrashes(t *testing.T) {
	for property, setup := range map[string]func(*sim.World){"no value is lost": keepsItsValue, history.Property: isLinearizable} {
		t.Run(property, func(t *testing.T) {
			r, err := sim.Explore(t, sim.Options{Isolate: true}, setup)
			if err != nil || r.Property != property {
				t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
			}
			t.Log(r.Text)
		})
	}
}
