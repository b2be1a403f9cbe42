package cases

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/sim"
)

// These tests run TestSubject in another process, to see what its user sees.

const subjectVariable = "CASES_SUBJECT"

func TestSubject(t *testing.T) {
	switch subject := os.Getenv(subjectVariable); subject {
	case "":
		t.Skip("other tests run this one")
	case "broken", "fixed":
		sim.Check(t, only(sim.AllFaults, 200), func(w *sim.World) {
			fmt.Println("hello <b>")
			counter(map[string]string{"broken": "sync of the file"}[subject])(w)
		})
	case "window", "moved window", "closed window", "ignored window":
		sim.Check(t, only(sim.Crashes, 2000), window(subject))
	case "scan":
		sim.Check(t, only(0, 1), alone(timeAScan))
	case "chatty":
		sim.Check(t, sim.Options{Executions: 600}, chat)
	case "random":
		sim.Check(t, only(0, 1), alone(func(w *sim.World) { w.Fail("drawn", "%d.", drawer()()) }))
	case "cgo":
		sim.Check(t, only(0, 1), alone(func(w *sim.World) {
			user.Lookup("nobody")
			w.Fail("in Go", "the lookup has returned")
		}))
	case "parallel":
		t.Parallel()
		sim.Check(t, sim.Options{}, chat)
	case "t.Log":
		sim.Check(t, sim.Options{}, alone(func(w *sim.World) {
			t.Log("by Log")
			fmt.Fprintln(t.Output(), "by Output")
			w.Fail("logged", "twice")
		}))
	case "mock":
		sim.Check(t, sim.Options{}, func(w *sim.World) {
			w.TB().Cleanup(func() { w.TB().Error("a call is missing") })
			chat(w)
		})
	case "t.Error":
		sim.Check(t, sim.Options{}, alone(func(*sim.World) { t.Error("wrong") }))
	default:
		subtestSubject(t, subject)
	}
}

// drawer is inlined, which renames its closure.
func drawer() func() uint64 { return func() uint64 { return rand.Uint64() } }

func TestABuildForADebuggerHasTheSameExecutions(t *testing.T) {
	optimized, _ := runSubject(t, t.TempDir(), "random")
	cmd := exec.Command("go", "run", "-C", "../../..", "./cmd/caulk", "check", "-C", "sim/internal/cases", "-vet=off", "-gcflags=-N -l", "-run=^TestSubject$")
	cmd.Env = append(os.Environ(), subjectVariable+"=random")
	plain, _ := cmd.CombinedOutput()
	contains(t, string(plain), regexp.MustCompile(`drawn: \d+\.`).FindAllString(optimized, 1)[0])
}

// chat has nodes that answer datagrams for ever, and marks states.
func chat(w *sim.World) {
	for range 3 {
		w.Node(func(n *sim.Node) {
			c := must(net.ListenUDP("udp", &net.UDPAddr{Port: 1}))
			go func() {
				for count := 0; ; count++ {
					c.WriteToUDP(nil, &net.UDPAddr{IP: net.IPv4(127, 0, 1, byte(1+n.ID%3)), Port: 1})
					c.SetReadDeadline(time.Now().Add(time.Second))
					_, err := c.Read(make([]byte, 1))
					w.Cover(fmt.Sprint(n.ID, count/20, err == nil))
					time.Sleep(50 * time.Millisecond)
				}
			}()
		})
	}
	w.Action("nothing", 2, func(*sim.Node, int) { time.Sleep(time.Millisecond) })
}

func runSubject(t *testing.T, dir, subject string, args ...string) (output string, passed bool) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check")
	}
	cmd := exec.Command(must(os.Executable()), append([]string{"-test.run=^TestSubject$", "-test.v"}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), subjectVariable+"="+subject, "CAULK_SUMMARY="+filepath.Join(dir, "summary"))
	text, err := cmd.CombinedOutput()
	return string(text), err == nil
}

func TestPathsPagesAndSummary(t *testing.T) {
	dir := t.TempDir()
	expect := func(want bool, subject string, args []string, texts ...string) string {
		t.Helper()
		output, passed := runSubject(t, dir, subject, args...)
		if passed != want || strings.Contains(output, "holds") {
			t.Fatalf("%s %v: passed is %t:\n%s", subject, args, passed, output)
		}
		contains(t, output, texts...)
		return output
	}
	found := expect(false, "broken", nil, "found a violation, and will now shrink its path: durable", "durable: reads", "| hello <b>", "caulk check github.com/caulk-go/caulk/sim/internal/cases -v -run")
	path := regexp.MustCompile(`-caulk\.path=\S+`).FindString(found)
	expect(true, "fixed", nil, "no violation in 200 executions, which is no proof", " crashes, ", `the action "add" ran `, "not checked: corrupt packets")
	expect(true, "fixed", []string{path}, "nothing fails on this path", "SKIP")
	expect(true, "chatty", []string{path}, `there is no action "add"`, "SKIP")
	expect(true, "mock", []string{path}, `there is no action "add"`, "SKIP") // its cleanup does not count
	expect(false, "fixed", []string{path[:len(path)-12]}, "is not a path")

	expect(false, "broken", []string{path, "-caulk.keep", "-test.artifacts", "-test.outputdir=" + dir}, "node 1  loses power", "the path is kept", "path.html")
	var pages []string
	filepath.WalkDir(dir, func(name string, _ os.DirEntry, _ error) error {
		if filepath.Base(name) == "path.html" {
			pages = []string{name}
		}
		return nil
	})
	if page := string(must(os.ReadFile(pages[0]))); !strings.Contains(page, "its disk loses") || strings.Contains(page, "hello <b>") {
		t.Error("the page lacks the story, or has a log as markup")
	}
	expect(false, "broken", []string{"-caulk.seed=5"}, "so there was no search")
	expect(true, "fixed", []string{"-caulk.seed=5"}, "(-caulk.seed=5)", "nothing fails on the kept path", "no violation in 100 executions near it")
	check(os.WriteFile(must(filepath.Glob(dir + "/testdata/caulk/TestSubject/*.plan"))[0], []byte("{"), 0o600))
	expect(false, "fixed", nil, "cannot read the kept path", "repair or delete it")
	contains(t, string(must(os.ReadFile(dir+"/summary"))), "violated: durable", "no violation in 200 executions")
}

func TestAnyNumberOfProcessesGivesTheSameResult(t *testing.T) {
	verdict := regexp.MustCompile(`(?s)no violation.*\snext: `)
	one, _ := runSubject(t, t.TempDir(), "chatty", "-test.cpu=1")
	three, _ := runSubject(t, t.TempDir(), "chatty", "-test.cpu=3")
	other, _ := runSubject(t, t.TempDir(), "chatty", "-test.cpu=1", "-caulk.seed=1")
	hash := regexp.MustCompile(`traces is \w+`)
	if a, b := verdict.FindString(one), verdict.FindString(three); a == "" || a != b || hash.FindString(other) == hash.FindString(one) {
		t.Errorf("in one process:\n%s\nin three:\n%s\nwith another seed:\n%s", one, three, other)
	}
}

func TestMisuseOfT(t *testing.T) {
	for subject, want := range map[string]string{"parallel": "remove t.Parallel", "t.Error": "call World.Fail instead"} {
		if output, passed := runSubject(t, t.TempDir(), subject); passed || !strings.Contains(output, want) {
			t.Errorf("%s:\n%s", subject, output)
		}
	}
}

func TestMistakesInTheSetup(t *testing.T) {
	node := func(w *sim.World) { w.Node(func(*sim.Node) {}) }
	action := func(w *sim.World) { w.Action("a", 1, func(*sim.Node, int) {}) }
	var old *sim.World
	for want, setup := range map[string]func(*sim.World){
		"adds no node":              func(*sim.World) {},
		"does not return":           func(*sim.World) { select {} },
		"two actions have the name": func(w *sim.World) { node(w); action(w); action(w) },
		"after the setup":           alone(node),
		`"goal" is never reached`:   func(w *sim.World) { node(w); w.Sometimes("goal") },
		`"a" never happens`:         func(w *sim.World) { w.Node(func(*sim.Node) { select {} }); action(w) },
		"earlier execution": alone(func(w *sim.World) {
			if old == nil {
				old = w
			}
			old.Note("")
		}),
	} {
		refused(t, only(0, 10), setup, want)
	}
}

func TestFinally(t *testing.T) {
	for property, check := range map[string]func(*sim.World) error{
		"at the end": func(*sim.World) error { return os.ErrInvalid },
		"by Fail":    func(w *sim.World) error { w.Fail("by Fail", "wrong"); return nil },
		"no panic":   func(*sim.World) error { panic("wrong") },
	} {
		violates(t, only(0, 1), property, func(w *sim.World) {
			w.Node(func(*sim.Node) {})
			w.Finally("at the end", func() error { return check(w) })
		})
	}
}

func TestWhatNeverReturns(t *testing.T) {
	violates(t, only(sim.Crashes, 50), "nodes start", func(w *sim.World) {
		isLocked := false
		w.Node(func(*sim.Node) {
			for isLocked {
				time.Sleep(time.Second)
			}
			isLocked = true
		})
	}, "starts again")
	contains(t, passes(t, only(0, 10), func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.Node(func(*sim.Node) { select {} })
		w.Action("a", 5, func(*sim.Node, int) { select {} })
	}).Text, "in 10 executions, the function of a node has never returned", `no call of the action "a" has returned`, "it would pass with a deadlock")
}

var lastID int

func TestOutputsThatVaryAreNamed(t *testing.T) {
	for _, output := range []func(*sim.World, string){
		func(w *sim.World, id string) { w.Note("%s", id) },
		func(_ *sim.World, id string) { os.WriteFile("f", []byte(id), 0o600) },
		func(_ *sim.World, id string) { must(net.Dial("udp", "node1:1")).Write([]byte(id)) },
	} {
		contains(t, passes(t, only(0, 5), alone(func(w *sim.World) {
			lastID++
			output(w, fmt.Sprintf("%08d", lastID))
		})).Text, "warning: messages, files or notes differ", "check_test.go:")
		if text := passes(t, only(0, 5), alone(func(w *sim.World) { output(w, "1") })).Text; strings.Contains(text, "warning: messages") {
			t.Errorf("nothing varies:\n%s", text)
		}
	}
}

func TestMisspeltPackage(t *testing.T) {
	o := only(0, 1)
	o.Packages = []string{"example.org/rafd", "log"}
	contains(t, passes(t, o, alone(func(*sim.World) { log.Print("") })).Text, "Options.Packages names example.org/rafd, where")
}

func TestBetweenTestsOfServices(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("it needs caulk check")
	}
	checkService := func() {
		service.Check(t, service.Test[int]{
			New:  func(testing.TB) int { return 0 },
			Jobs: []service.Job[int]{{Name: "job", Do: func(context.Context, int) error { return nil }}},
		})
	}
	checkService()
	violates(t, only(sim.AllFaults, 100), "durable", counter("sync of the file"))
	checkService()
}

// Without a check of Eventually, a deadlock still fails a test whose operation it blocks.
func TestTheWarningAboutDeadlocksExceptsOperations(t *testing.T) {
	setup := func(isLocked bool) func(*sim.World) {
		return func(w *sim.World) {
			w.Node(func(*sim.Node) {})
			w.Operation("drain", 5, func(*sim.Node, int) {
				if isLocked {
					select {}
				}
			})
		}
	}
	violates(t, only(0, 10), "operations return", setup(true))
	contains(t, passes(t, only(0, 10), setup(false)).Text, "it would pass with a deadlock, unless an operation")
}
