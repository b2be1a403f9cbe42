package cases

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
)

// The constructor calls log.Fatal if it cannot load its configuration. If only a timeout is the cause, it runs again.
func TestLogFatal(t *testing.T) {
	build := func(rows map[string]int) plain {
		config := service.NewTable("config", rows)
		start := func(t testing.TB) none {
			if _, err := config.Get(t.Context(), "limit"); err != nil {
				log.Fatal("no configuration: ", err)
			}
			return none{}
		}
		return plain{
			New:   start,
			Fakes: fakes{config},
			Jobs:  jobs{job("put", func(ctx context.Context) error { return config.Put(ctx, "a", 1) })},
		}
	}
	holds(t, build(map[string]int{"limit": 1}))
	if story := expect(t, "no panic", build(map[string]int{})); !strings.Contains(story, "no configuration") {
		t.Error("the message is missing")
	}
}

// afterFailure has a job that calls a function if its call fails.
func afterFailure(f func()) plain {
	rows := service.NewTable("rows", map[string]int{})
	put := func(ctx context.Context) error {
		err := rows.Put(ctx, "a", 1)
		if err != nil {
			f()
		}
		return err
	}
	return plain{Fakes: fakes{rows}, Jobs: jobs{job("put", put)}}
}

// Nothing can stop os.Exit, but the output must explain it.
func TestExit(t *testing.T) {
	for code := range 2 {
		t.Run(fmt.Sprint(code), func(t *testing.T) {
			inChild(t, func() {
				expect(t, "no panic", afterFailure(func() {
					log.Print("cannot write")
					os.Exit(code)
				}))
			}, "os.Exit", "cannot write")
		})
	}
}

func TestPanicInOwnGoroutine(t *testing.T) {
	inChild(t, func() {
		expect(t, "no panic", afterFailure(func() {
			go func() { panic("cannot write") }()
		}))
	}, "panic: cannot write")
}

// Labels change the format of stack dumps, from which caulk learns who waits for a mutex.
func TestTracebackLabels(t *testing.T) {
	t.Setenv("GODEBUG", "tracebacklabels=1")
	inChild(t, func() { TestLeakedMutex(t) }, "tracebacklabels")
}
