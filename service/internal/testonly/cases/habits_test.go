package cases

import (
	"bytes"
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"html/template"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// A template prepares itself when it first runs, and all processes share it.
func TestCacheOfLibrary(t *testing.T) {
	type site struct{ page *template.Template }
	page := template.Must(template.New("page").Parse("<b>{{.}}</b>"))
	names := service.NewTable("names", map[string]string{"u1": "ann"})
	holdsExcept(t, "what a library keeps from earlier replays in page.", service.Test[site]{
		New:   func(testing.TB) site { return site{page} },
		Fakes: fakes{names},
		Jobs: []service.Job[site]{{Name: "show", Do: func(ctx context.Context, s site) error {
			name, err := names.Get(ctx, "u1")
			if err != nil {
				return err
			}
			return s.page.Execute(io.Discard, name)
		}}},
	})
}

// The calls of this New depend on chance. So the answers that one has got fit no other, and its result cannot be compared.
func TestUncheckedMemoryIsNamed(t *testing.T) {
	counts := service.NewTable("counts", map[string]int{"a": 1})
	holdsExcept(t, "New returns nothing that earlier replays have changed", service.Test[*int]{
		New: func(t testing.TB) *int {
			coins := make([]byte, 6)
			cryptorand.Read(coins)
			for _, coin := range coins {
				if coin%2 == 0 {
					counts.Get(t.Context(), "a")
				} else {
					counts.Put(t.Context(), "a", 1)
				}
			}
			return new(int)
		},
		Fakes:  fakes{counts},
		Faults: &service.Faults{},
		Jobs:   []service.Job[*int]{{Name: "job", Do: func(ctx context.Context, _ *int) error { return counts.Put(ctx, "a", 2) }}},
	})
}

// A container of the standard library does not make the service's own memory that of a library.
func TestOwnMemoryInContainer(t *testing.T) {
	type mailer struct{ sent *sync.Map }
	out := childOutput(t, func() {
		sent := new(sync.Map)
		rows := service.NewTable("rows", map[string]int{})
		expect(t, "", service.Test[mailer]{
			New:   func(testing.TB) mailer { return mailer{sent} },
			Fakes: fakes{rows},
			Jobs: []service.Job[mailer]{{Name: "send", Do: func(ctx context.Context, m mailer) error {
				m.sent.Store("ann", 1)
				return rows.Put(ctx, "a", 1)
			}}},
		})
	})
	if !strings.Contains(out, "keeps state from earlier replays: sent[") {
		t.Errorf("the test is not refused:\n%s", out)
	}
}

// earlyLogger has got its stream before any test began.
var earlyLogger = log.New(os.Stdout, "", 0)

func TestEarlyLoggerWritesOnlyIntoPaths(t *testing.T) {
	out := childOutput(t, func() {
		rows := service.NewTable("rows", map[string]int{})
		expect(t, "no panic", plain{Fakes: fakes{rows}, Jobs: jobs{job("save", func(ctx context.Context) error {
			earlyLogger.Print("about to save")
			if err := rows.Put(ctx, "a", 1); err != nil {
				panic(err)
			}
			return nil
		})}})
	})
	if n := strings.Count(out, "about to save"); n != 1 || !strings.Contains(out, "PASS") {
		t.Errorf("the line is shown %d times, want once, in the path:\n%.2000s", n, out)
	}
}

func TestRefusalNamesRandomPause(t *testing.T) {
	out := childOutput(t, func() {
		rows := service.NewTable("rows", map[string]int{})
		expect(t, "", plain{Fakes: fakes{rows}, Faults: &service.Faults{}, Jobs: jobs{job("save", func(ctx context.Context) error {
			go time.Sleep(2 * time.Hour)
			time.Sleep(rand.N(time.Hour))
			return rows.Put(ctx, "a", 1)
		})}})
	})
	if want := "after its wait at habits_test.go:107."; !strings.Contains(out, want) {
		t.Errorf("the refusal lacks %q:\n%s", want, out)
	}
}

// The job ignores its context, and sleeps between its calls.
func TestCleanupWaitsForJobs(t *testing.T) {
	type client struct{ users atomic.Int32 }
	var closed, closedInUse atomic.Int32
	rows := service.NewTable("rows", map[string]int{})
	holds(t, service.Test[*client]{
		New: func(t testing.TB) *client {
			c := new(client)
			t.Cleanup(func() {
				closed.Add(1)
				closedInUse.Add(c.users.Load())
			})
			return c
		},
		Fakes:  fakes{rows},
		Faults: &service.Faults{Crashes: 1},
		Jobs: []service.Job[*client]{{Name: "save", Do: func(_ context.Context, c *client) error {
			c.users.Add(1)
			defer c.users.Add(-1)
			rows.Put(context.Background(), "a", 1)
			time.Sleep(5 * time.Second)
			return rows.Put(context.Background(), "b", 1)
		}}},
	})
	if closed.Load() == 0 || closedInUse.Load() > 0 {
		t.Errorf("%d of %d clients were closed under a job", closedInUse.Load(), closed.Load())
	}
}

func TestCommandThatNeverReturns(t *testing.T) {
	out := childOutput(t, func() {
		engine := service.NewFake("engine", 0)
		hang := service.Command[int, int]{Name: "Hang", Do: func(*int, service.Clock) (int, error) { select {} }}
		test := plain{Fakes: fakes{engine}, Jobs: jobs{job("ask", func(ctx context.Context) error {
			_, err := hang.Send(ctx, engine)
			return err
		})}}
		test.Options.HandlerTime = 100 * time.Millisecond
		expect(t, "", test)
	})
	if want := "the function of engine.Hang does not return within 1.2s"; !strings.Contains(out, want) {
		t.Errorf("the refusal lacks %q:\n%s", want, out)
	}
}

// beside returns a test with a job that writes once, and with loops in New that write their numbers.
func beside(rows service.Table[string, int], periods []time.Duration, also func(context.Context)) plain {
	return plain{
		New: func(t testing.TB) none {
			for i, period := range periods {
				go func() {
					for rows.Put(t.Context(), fmt.Sprint("loop ", i), 1) == nil {
						time.Sleep(period)
					}
				}()
			}
			go also(t.Context())
			return none{}
		},
		Fakes:  fakes{rows},
		Faults: &service.Faults{},
		Jobs:   jobs{job("save", func(ctx context.Context) error { return rows.Put(ctx, "job", 1) })},
	}
}

// Three loops call the same method. None starts goroutines, so all the time passes, and a timer beside them fires.
func TestSeveralLoopsOfOneMethod(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{})
	test := beside(rows, []time.Duration{1100 * time.Millisecond, 5 * time.Second, 31 * time.Second}, func(ctx context.Context) {
		time.Sleep(2 * time.Hour)
		rows.Delete(ctx, "job")
	})
	test.Properties = atEnd("saved", func(v model.View) bool { return rows.In(v)["job"] == 1 })
	expect(t, "saved", test)
}

// New returns while a call of its connection is open. What that leads to is caulk's memory, and not the service's.
func TestConnectionIsBusyAfterNew(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{})
	holds(t, service.Test[io.Writer]{
		New: func(t testing.TB) io.Writer {
			c := service.NewConn(func(ctx context.Context, in, _ *bytes.Buffer) error { return rows.Put(ctx, string(in.Next(1)), 1) }, nil)
			t.Cleanup(func() { c.Close() })
			io.WriteString(c, "a")
			return c
		},
		Fakes:  fakes{rows},
		Faults: &service.Faults{},
		Jobs:   []service.Job[io.Writer]{{Name: "idle", Do: func(context.Context, io.Writer) error { return nil }}},
	})
}
