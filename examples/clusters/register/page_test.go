package register

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/history"
)

const failingVariable = "CAULK_TEST_FAILING"

// forgets is a register in the memory of a node that is stopped between a write and a read.
func forgets(w *sim.World) {
	value := 0
	server := w.Node(func(*sim.Node) { value = 0 })
	other := w.Node(func(*sim.Node) {})
	h := history.New(w, linear.Register(0))
	w.Eventually("it is read", func() error {
		value = 7
		h.Invoke(linear.Write(7))(0)
		server.Cut(other)
		server.Stop()
		time.Sleep(time.Second)
		server.Start()
		time.Sleep(time.Second)
		other.Heal(server)
		time.Sleep(time.Second)
		h.Invoke(linear.Read[int]())(value)
		return nil
	})
}

// The test fails in another process, which writes the page.
func TestThePageHasBarsAndCalls(t *testing.T) {
	o := sim.Options{Without: sim.AllFaults, Executions: 1}
	if os.Getenv(failingVariable) != "" {
		sim.Check(t, o, forgets)
		return
	}
	if r, err := sim.Explore(t, o, forgets); err != nil || r.Property != history.Property {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.artifacts", "-test.outputdir="+t.TempDir())
	cmd.Env = append(cmd.Environ(), failingVariable+"=1", "CAULK_SUMMARY=")
	out, _ := cmd.CombinedOutput()
	name := regexp.MustCompile(`open (.*path.html)`).FindSubmatch(out)
	if name == nil {
		t.Fatalf("there is no page:\n%s", out)
	}
	page, err := os.ReadFile(string(name[1]))
	if err != nil {
		t.Fatal(err)
	}
	var data struct {
		Timeline struct {
			Marks []struct{ At time.Duration }
			Bars  []struct {
				Kind string
				Step int
				End  time.Duration
			}
			Calls []struct {
				What, State, Expected string
				Begin, End            int
			}
		}
	}
	if err := json.Unmarshal(regexp.MustCompile(`id="answers">(.*)</script>`).FindSubmatch(page)[1], &data); err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprint(data.Timeline.Calls)
	for _, b := range data.Timeline.Bars {
		got += fmt.Sprint(", ", b.Kind, " ", (b.End - data.Timeline.Marks[b.Step].At).Round(time.Millisecond))
	}
	if want := "[{write(7) 7  0 1} {read()  7 7 8}], link 2s, down 1s"; got != want {
		t.Errorf("the timeline has %q, want %q", got, want)
	}
}
