package cases

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func TestAStoryHasOnlyTheLossThatMatters(t *testing.T) {
	r := violates(t, only(sim.PowerFailures, 100), "durable", func(w *sim.World) {
		stored := false
		w.Node(func(*sim.Node) {
			if value, _ := os.ReadFile("value"); stored && len(value) == 0 {
				w.Fail("durable", "it is lost")
			}
			for i := range 20 {
				check(os.WriteFile(fmt.Sprint("scratch", i), []byte("x"), 0o600))
			}
		})
		w.Action("put", 1, func(*sim.Node, int) { stored = os.WriteFile("value", []byte("v"), 0o600) == nil })
	}, " value")
	if strings.Count(r.Text, "its disk loses") != 1 {
		t.Error("the story has more than one loss")
	}
}

func TestAStoryNamesRequests(t *testing.T) {
	for _, c := range []struct {
		isHTTP2                      bool
		contentType, request, answer string
	}{
		{false, "", `gets "POST /a.KV/Put"`, `the answer to POST /a.KV/Put from node 1: "202 Accepted"`},
		{true, "", "gets POST /a.KV/Put from node 2", "the answer to POST /a.KV/Put (202) from node 1"},
		{true, "application/grpc", "gets gRPC a.KV/Put from node 2", "the answer to gRPC a.KV/Put (code 14: no leader)"},
	} {
		var p http.Protocols
		p.SetHTTP1(!c.isHTTP2)
		p.SetUnencryptedHTTP2(c.isHTTP2)
		handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if c.contentType != "" {
				w.Header().Set("grpc-status", "14")
				w.Header().Set("grpc-message", "no leader")
			}
			w.WriteHeader(http.StatusAccepted)
		})
		violates(t, only(0, 1), "told", pair(func(*sim.World) {
			go (&http.Server{Handler: handler, Protocols: &p}).ListenAndServe()
		}, func(w *sim.World) {
			dial().Close()
			client := http.Client{Transport: &http.Transport{Protocols: &p}}
			for range 4 { // the story has only the last ones, whose headers refer to the first
				must(client.Post("http://node1/a.KV/Put", c.contentType, nil)).Body.Close()
			}
			w.Fail("told", "the end")
		}), c.request, c.answer)
	}
}

func TestAMissedGoalComesWithAnExecution(t *testing.T) {
	r, _ := sim.Explore(t, only(sim.AllFaults, 5), func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.Sometimes("goal")
	})
	contains(t, r.Text, "is never reached", "to see why", "-caulk.path=")
}

func TestAStoryNamesTheLineOfARace(t *testing.T) {
	var line int
	r := violates(t, only(0, 300), "once", alone(func(w *sim.World) {
		var taken atomic.Bool
		var winners atomic.Int32
		for range 2 {
			go func() {
				if taken.Load() {
					return
				}
				_, _, line, _ = runtime.Caller(0)
				taken.Store(true)
				n := winners.Add(1)
				if n > 1 {
					w.Fail("once", "both have won")
				}
			}()
		}
	}))
	contains(t, r.Text, fmt.Sprint("preempted only before story_test.go:", line+1))
}

func TestNobodyGetsAMessageOnAClosedConnection(t *testing.T) {
	r := violates(t, only(0, 1), "told", func(w *sim.World) {
		w.Node(func(*sim.Node) {
			c := must(must(net.Listen("tcp", ":80")).Accept())
			time.Sleep(10 * time.Millisecond)
			c.Write([]byte("too late"))
		})
		w.Node(func(*sim.Node) {
			dial().Close()
			time.Sleep(20 * time.Millisecond)
			w.Fail("told", "the end")
		})
	})
	if strings.Contains(r.Text, `gets "too late"`) {
		t.Error("the story says that the message has arrived")
	}
}

// One power failure can tear the header, so the story needs no second one.
func TestOnePowerFailureIsEnough(t *testing.T) {
	const length = 100
	for files := 1; files <= 3; files++ {
		r, err := sim.Explore(t, sim.Options{Isolate: true}, func(w *sim.World) {
			w.Node(func(*sim.Node) {
				header, _ := os.ReadFile("f0")
				if len(header) > 0 && len(header) < length {
					w.Fail("it starts", "the header is torn")
				}
				for i := range files {
					if i > 0 || len(header) == 0 {
						os.WriteFile(fmt.Sprint("f", i), make([]byte, length), 0o600)
					}
				}
			})
		})
		if count := strings.Count(r.Text, "loses power"); err != nil || count != 1 {
			t.Errorf("with %d files, there are %d power failures: %v\n%s", files, count, err, r.Text)
		}
	}
}

func TestAStoryShowsWhereActionsWait(t *testing.T) {
	for _, judge := range []func(*sim.World, string, func() error){(*sim.World).Eventually, (*sim.World).Finally} {
		var line int
		r := violates(t, only(0, 50), "served", func(w *sim.World) {
			calls := 0
			w.Node(func(*sim.Node) {})
			w.Action("get", 3, func(*sim.Node, int) {
				calls++
				if calls > 1 { // the first returns, so the story must not count it
					_, _, line, _ = runtime.Caller(0)
					<-make(chan int)
				}
			})
			judge(w, "served", func() error {
				if calls == 3 {
					return fmt.Errorf("%d calls hang", calls-1)
				}
				return nil
			})
		}, ") and 1 more still wait at a receive, within ")
		contains(t, r.Text, fmt.Sprintf("(story_test.go:%d)", line+1))
	}
}
