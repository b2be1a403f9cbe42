package uploaders

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// live runs the divider, gives it some messages, and stops it.
func live(t *testing.T, isFixed bool, data, traces string, bodies ...int) {
	t.Helper()
	n, err := runner.Start(runner.Config{System: dividing(isFixed), Self: 1, Data: data, Trace: traces})
	check(t, err)
	for _, body := range bodies {
		_ = n.Send(t.Context(), body) // a panic of the handler ends the node
	}
	n.Stop()
	_ = n.Wait()
}

func validated(t *testing.T, traces string) *validate.Report {
	t.Helper()
	_, files, err := validate.Setting([]string{traces})
	check(t, err)
	r, err := validate.Check(new(dividing(true)), files, nil)
	check(t, err)
	return r
}

// A node has panicked once, and was fixed and restarted. The nightly job validates its folder of
// traces with the fixed code, which has no such panic.
func TestTracesAfterAFixedPanic(t *testing.T) {
	data, traces := t.TempDir(), t.TempDir()
	live(t, false, data, traces, 3, 0)
	live(t, true, data, traces, 0, 4)
	if r := validated(t, traces); r.Verdict != validate.Valid {
		t.Errorf("the verdict is %s: %+v %+v", r.Verdict, r.Violation, r.FirstInvalid)
	}
}

// A soak test relies on validate to fail if a node restarts more often than its system allows.
func TestValidateCatchesACrashLoop(t *testing.T) {
	data, traces := t.TempDir(), t.TempDir()
	for range 6 {
		live(t, true, data, traces, 3)
	}
	run(t, 1, "validate", traces)
}

// After a panic, a user searches from the last state of the real node.
func TestSearchFromTheStateBeforeAPanic(t *testing.T) {
	traces := t.TempDir()
	live(t, false, t.TempDir(), traces, 3, 0)
	run(t, 0, "explore", "--from", filepath.Join(traces, "agent-1.jsonl")+"@2")
}

// A script that sets up a machine links node.db to an empty volume before the first start.
func TestLinkToAnEmptyVolume(t *testing.T) {
	data, volume := t.TempDir(), t.TempDir()
	check(t, os.Symlink(filepath.Join(volume, "node.db"), filepath.Join(data, "node.db")))
	live(t, true, data, "", 3)
	_, err := os.Stat(filepath.Join(volume, "node.db"))
	t.Log("the file on the volume:", err)
}

// courier 1 passes a text on to agent 2, which counts its bytes.
type courier struct{}

func (courier) Fresh(model.ID, []model.ID, int) (int, []model.Message[string]) { return 0, nil }

func (courier) Receive(s int, m model.Message[string]) (int, []model.Message[string]) {
	if m.To == 1 {
		return s, model.Send(2, m.Body)
	}
	return s + len(m.Body), nil
}

// throughOwnServer sends texts of some lengths through a user's own server, and waits for them.
func throughOwnServer(t *testing.T, serve func(receive func([]byte) error) http.HandlerFunc, lengths ...int) {
	sys := model.System{Name: "couriers", Agents: []model.Node{model.Of(courier{}), model.Of(courier{})}, Network: model.Fifo}
	var nodes [3]atomic.Pointer[runner.Node]
	peers := map[model.ID]string{}
	for _, id := range model.IDs(2) {
		server := httptest.NewServer(serve(func(packet []byte) error {
			if n := nodes[id].Load(); n != nil {
				return n.Receive(packet)
			}
			return runner.ErrStopped
		}))
		t.Cleanup(server.Close)
		peers[id] = server.Listener.Addr().String()
	}
	for _, id := range model.IDs(2) {
		n, err := runner.Start(runner.Config{System: sys, Self: id, Peers: peers})
		check(t, err)
		t.Cleanup(n.Kill)
		nodes[id].Store(n)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
	defer cancel()
	want := 0
	for _, length := range lengths {
		check(t, nodes[1].Load().Send(ctx, strings.Repeat("x", length)))
		want += length
		for got := 0; got != want; time.Sleep(5 * time.Millisecond) {
			var err error
			if got, err = runner.As[int, string](nodes[2].Load()).State(ctx); err != nil {
				t.Fatalf("a text of %d bytes has not arrived: %v", length, err)
			}
		}
	}
}

// An own server passes messages of all sizes on.
func TestOwnServerWithLargeMessages(t *testing.T) {
	throughOwnServer(t, func(receive func([]byte) error) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			packet, _ := io.ReadAll(r.Body)
			if err := receive(packet); err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
			}
		}
	}, 10, 100_000, 3_000_000, 10)
}

// An own server answers each error with 503 and a text of its own, so that the peer tries again.
func TestOwnServerAsksToTryAgain(t *testing.T) {
	throughOwnServer(t, func(receive func([]byte) error) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			packet, _ := io.ReadAll(r.Body)
			if receive(packet) != nil {
				http.Error(w, "try again", http.StatusServiceUnavailable)
			}
		}
	}, 10, 10, 10)
}
