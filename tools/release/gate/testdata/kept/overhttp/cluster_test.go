// Package overhttp has violated tests of clusters and services that use HTTP.
package overhttp

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func get(url string) (string, error) {
	response, err := (&http.Client{Timeout: time.Second}).Get(url)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func serve(handler http.HandlerFunc) {
	go http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handler(w, r)
	}))
}

func number(file string) int {
	content, _ := os.ReadFile(file)
	n, _ := strconv.Atoi(string(content))
	return n
}

func save(file string, n int) {
	f, _ := os.OpenFile(file+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_SYNC, 0o600)
	fmt.Fprint(f, n)
	f.Close()
	os.Rename(file+".new", file)
}

// The file is never synced.
func TestPowerFailure(t *testing.T) {
	sim.Check(t, sim.Options{}, func(w *sim.World) {
		w.Node(func(*sim.Node) {
			serve(func(out http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/mark" {
					os.WriteFile("mark", []byte("1"), 0o600)
				}
				fmt.Fprint(out, number("mark"))
			})
		})
		marked := false
		w.Action("mark", 2, func(*sim.Node, int) {
			if _, err := get("http://node1/mark"); err == nil {
				marked = true
			}
		})
		w.Eventually("it answers", func() error {
			answer, err := get("http://node1/")
			if err == nil && marked && answer != "1" {
				w.Fail("the mark stays", "it is gone")
			}
			return err
		})
	})
}

// A transfer writes two files, one after the other.
func TestCrashBetweenWrites(t *testing.T) {
	sim.Check(t, sim.Options{Without: sim.PowerFailures}, func(w *sim.World) {
		w.Node(func(*sim.Node) {
			if sum := number("a") + number("b"); sum != 0 {
				w.Fail("the sum is 0", "it is %d", sum)
			}
			var mu sync.Mutex
			serve(func(http.ResponseWriter, *http.Request) {
				mu.Lock()
				defer mu.Unlock()
				save("a", number("a")-1)
				save("b", number("b")+1)
			})
		})
		w.Action("transfer", 2, func(*sim.Node, int) { get("http://node1/") })
	})
}

// The counter is read and written under two separate locks.
func TestRaceInHandler(t *testing.T) {
	sim.Check(t, sim.Options{Without: sim.Crashes | sim.PowerFailures}, func(w *sim.World) {
		w.Node(func(*sim.Node) {
			var mu sync.Mutex
			last := 0
			serve(func(out http.ResponseWriter, _ *http.Request) {
				mu.Lock()
				next := last + 1
				mu.Unlock()
				mu.Lock()
				last = next
				mu.Unlock()
				fmt.Fprint(out, next)
			})
		})
		seen := map[string]bool{}
		w.Action("draw", 4, func(*sim.Node, int) {
			if ticket, err := get("http://node1/"); err == nil {
				if seen[ticket] {
					w.Fail("tickets differ", "%s is given twice", ticket)
				}
				seen[ticket] = true
			}
		})
	})
}

// Node 2 takes over when node 1 does not answer, and node 1 never steps down.
func TestPartition(t *testing.T) {
	sim.Check(t, sim.Options{Without: sim.Crashes | sim.PowerFailures | sim.Pauses | sim.Stalls}, func(w *sim.World) {
		w.Node(func(*sim.Node) { serve(func(http.ResponseWriter, *http.Request) {}) })
		w.Node(func(*sim.Node) {
			go func() {
				for misses := 0; misses < 2; {
					time.Sleep(300 * time.Millisecond)
					if _, err := get("http://node1/"); err != nil {
						misses++
					} else {
						misses = 0
					}
				}
				w.Fail("one leader", "both nodes lead")
			}()
		})
	})
}
