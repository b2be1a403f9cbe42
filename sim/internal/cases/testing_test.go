package cases

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func TestTheLogOfTheRealTestIsPartOfTheStory(t *testing.T) {
	found, _ := runSubject(t, t.TempDir(), "t.Log", "-test.v=false")
	path := regexp.MustCompile(`-caulk\.path=\S+`).FindString(found)
	replayed, _ := runSubject(t, t.TempDir(), "t.Log", path, "-test.timeout=1m")
	for _, output := range []string{found, replayed} {
		contains(t, output, "| check_test.go:", ": by Log\n", "| by Output\n", "logged: twice")
	}
}

func TestTheMessageOfARealFailureIsKept(t *testing.T) {
	for _, flag := range []string{"-test.v=true", "-test.v=false"} {
		output, _ := runSubject(t, t.TempDir(), "t.Error", flag)
		contains(t, output, ": wrong\n", "World.TB")
	}
}

func TestAnAssertionIsAViolationThatShrinks(t *testing.T) {
	violates(t, only(sim.AllFaults, 200), "assertions hold", func(w *sim.World) {
		tb, starts := w.TB(), 0
		w.Node(func(*sim.Node) {
			starts++
			tb.Logf("start %d", starts)
			if starts > 1 {
				tb.Errorf("it has started %d times", starts)
			}
		})
		w.Action("nothing", 9, func(*sim.Node, int) {})
	}, "| start 2", "it has started 2 times", "were shrunk to 1")
}

func TestAnAssertionEndsACheckOfFinally(t *testing.T) {
	goesOn := false
	violates(t, only(0, 1), "assertions hold", func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.Finally("last", func() error {
			w.TB().Log("a hint")
			w.TB().Fatal("the balance is", 7)
			goesOn = true
			return nil
		})
	}, "the balance is 7", "| a hint", "testing_test.go:")
	if goesOn {
		t.Error("Fatal has returned")
	}
}

func TestFixturesEndWithTheirExecution(t *testing.T) {
	const variable = "CASES_FIXTURE"
	passes(t, only(sim.Crashes|sim.PowerFailures, 50), func(w *sim.World) {
		tb := w.TB()
		if os.Getenv(variable) != "" {
			tb.Fatal("the variable is left from the last execution")
		}
		tb.Setenv(variable, "set")
		var cleaned, folders []string
		clean := func() { cleaned = append(cleaned, fmt.Sprint(must(os.Hostname()), ": ", tb.Context().Err())) }
		tb.Cleanup(func() {
			want := []string{"node1: context canceled", "test: context canceled"}
			if !slices.Equal(cleaned, want) || len(slices.Compact(folders)) != 1 {
				tb.Errorf("the cleanups are %q, and the folders %q", cleaned, folders)
			}
		})
		tb.Cleanup(clean)
		shared, restarted := tb.TempDir(), w.Sometimes("a restart")
		w.Node(func(*sim.Node) {
			tb.Context()
			tb.Cleanup(clean)
			folders = append(folders, tb.TempDir())
			must(os.ReadDir(shared))
			must(os.ReadDir(folders[0]))
			if len(folders) > 1 {
				restarted()
			}
		})
		w.Eventually("it is up", func() error { return nil })
	})
}

func TestCleanupsCanFail(t *testing.T) {
	violates(t, only(0, 1), "assertions hold", alone(func(w *sim.World) {
		w.TB().Cleanup(func() { w.TB().Error("a call is missing") })
	}), "a call is missing")
	violates(t, only(0, 1), "cleanups return", alone(func(w *sim.World) {
		w.TB().Cleanup(func() { time.Sleep(time.Hour) })
	}), "testing_test.go:")
}

func TestOneExecutionCannotBeSkipped(t *testing.T) {
	refused(t, only(0, 1), alone(func(w *sim.World) { w.TB().Skip() }), "call t.Skip before sim.Check")
}

func TestAStoryHasTheCauseOfAnAssertionInOneLine(t *testing.T) {
	violates(t, only(0, 1), "assertions hold", alone(func(w *sim.World) {
		w.TB().Error("\n\tError Trace:\ta.go:1\n\tError:      \tNot equal:\n\t    \texpected: 1")
	}), "violates assertions hold: Not equal: expected: 1")
}

func TestFinallySeesWhatCleanupsErase(t *testing.T) {
	withLeaders := func(n int) func(*sim.World) {
		return func(w *sim.World) {
			var mu sync.Mutex
			leaders := n
			w.Node(func(*sim.Node) {
				mu.Lock()
				w.TB().Cleanup(func() {
					leaders = 0
					mu.Unlock()
				})
			})
			w.Finally("one leader", func() error {
				mu.Lock()
				defer mu.Unlock()
				if leaders != 1 {
					return fmt.Errorf("%d leaders", leaders)
				}
				return nil
			})
		}
	}
	for _, isolate := range []bool{false, true} {
		o := only(sim.Crashes, 10)
		o.Isolate = isolate
		passes(t, o, withLeaders(1))
		violates(t, o, "one leader", withLeaders(2), "2 leaders")
	}
}

func TestNoCleanupIsLost(t *testing.T) {
	o := only(0, 1)
	o.MayExit = true
	violates(t, o, "assertions hold", func(w *sim.World) {
		w.TB().Cleanup(func() { w.TB().Error("after an exit") })
		w.Node(func(*sim.Node) { w.TB().Cleanup(func() { os.Exit(0) }) })
	}, "begins the cleanups", "after an exit")
	violates(t, o, "assertions hold", func(w *sim.World) {
		tb := w.TB()
		w.Node(func(*sim.Node) {})
		w.Finally("last", func() error {
			tb.Cleanup(func() { tb.Cleanup(func() { tb.Error("nested") }) })
			return nil
		})
	}, "nested")
}

func TestCleanupsRunAfterAViolation(t *testing.T) {
	registered := 0
	violates(t, only(0, 1), "assertions hold", func(w *sim.World) {
		tb := w.TB()
		registered++
		var helper sync.WaitGroup
		helper.Go(func() { <-tb.Context().Done() })
		tb.Cleanup(func() {
			helper.Wait()
			registered--
		})
		w.Node(func(*sim.Node) {
			tb.Cleanup(func() { select {} })
			tb.Cleanup(func() { panic("a consequence") })
			tb.Fatal("the bug")
		})
	}, "the bug")
	if registered != 0 {
		t.Errorf("%d cleanups have not run", registered)
	}
}

func TestCleanupsWaitForActions(t *testing.T) {
	passes(t, only(0, 30), func(w *sim.World) {
		isClosed := false
		w.Node(func(*sim.Node) {
			w.TB().Cleanup(func() {
				isClosed = true
				time.Sleep(5 * time.Second)
			})
		})
		w.Action("put", 5, func(*sim.Node, int) {
			time.Sleep(3 * time.Second)
			if isClosed {
				w.TB().Fatal("the store is closed")
			}
		})
	})
}

func TestAGoalAfterFinallyDoesNotCount(t *testing.T) {
	r, err := sim.Explore(t, only(0, 1), func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.TB().Cleanup(w.Sometimes("too late"))
	})
	contains(t, fmt.Sprint(r.Text, err), "never reached")
}

func TestArtifactDirStaysTheSame(t *testing.T) {
	sim.Check(t, only(0, 1), func(w *sim.World) {
		writeAndRead := func() error {
			if err := os.WriteFile(w.TB().ArtifactDir()+"/dump", nil, 0o600); err != nil {
				return err
			}
			_, err := os.Stat(w.TB().ArtifactDir() + "/dump")
			return err
		}
		w.Node(func(*sim.Node) {})
		w.Eventually("on a simulated disk", writeAndRead)
		w.Finally("on the real one", writeAndRead)
	})
}

func TestChdirInFinallyIsUndone(t *testing.T) {
	before := must(os.Getwd())
	sim.Check(t, only(0, 1), func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.Finally("a helper with files", succeeding(func() { w.TB().Chdir(w.TB().TempDir()) }))
	})
	if after := must(os.Getwd()); after != before {
		t.Errorf("the test program is left in %s", after)
	}
}

func TestOutputJoinsThePartsOfALine(t *testing.T) {
	violates(t, only(0, 1), "no panic", alone(func(w *sim.World) {
		fmt.Fprint(w.TB().Output(), "term ")
		fmt.Fprint(w.TB().Output(), "7\nlast words")
		panic("the end")
	}), "| term 7\n", "| last words\n")
}

func TestLogEndsALineOfOutput(t *testing.T) {
	violates(t, only(0, 1), "no panic", alone(func(w *sim.World) {
		fmt.Fprint(w.TB().Output(), "begun")
		w.TB().Log("a log")
		panic("the end")
	}), "| begun\n", "| a log\n")
}

func TestUndoSubject(t *testing.T) {
	if os.Getenv(subjectVariable) == "" {
		t.Skip("another test runs this one")
	}
	const variable = "CAULK_UNDONE"
	sim.Check(t, only(0, 1), func(w *sim.World) {
		tb := w.TB()
		seen := ""
		w.Node(func(*sim.Node) {
			before := must(os.Getwd())
			tb.Cleanup(func() {
				seen = fmt.Sprintf("back=%v node=%s", must(os.Getwd()) == before, os.Getenv(variable))
			})
			tb.Chdir(tb.TempDir())
			tb.Setenv(variable, "a")
			tb.Setenv(variable, "b")
		})
		w.Finally("a helper", succeeding(func() {
			ctx := tb.Context()
			check(ctx.Err())
			tb.Cleanup(func() {
				tb.Errorf("%s finally=%s cancelled=%v", seen, os.Getenv(variable), ctx.Err() != nil)
			})
		}))
	})
}

func TestFixturesAreUndoneAsInThePlansFormat(t *testing.T) {
	for format, want := range map[string]string{
		"v3": "back=false node=b finally=b cancelled=false",
		"v4": "back=true node= finally=b cancelled=true",
	} {
		dir := t.TempDir()
		folder := filepath.Join(dir, "testdata", "caulk", "TestUndoSubject")
		check(os.MkdirAll(folder, 0o700))
		plan := fmt.Appendf(nil, `{"Format": "caulk/plan/%s"}`, format)
		check(os.WriteFile(filepath.Join(folder, "a.plan"), plan, 0o600))
		output, _ := runSubject(t, dir, "undo", "-test.run=^TestUndoSubject$")
		contains(t, output, want, "this is the kept path")
	}
}
