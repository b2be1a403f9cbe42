package cases

import (
	"context"
	cryptorand "crypto/rand"
	"encoding/json"
	"expvar"
	"fmt"
	"io"
	"log"
	"log/slog"
	"math/rand"
	randv2 "math/rand/v2"
	"os"
	"os/exec"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// The standard library has locks of its own, and the whole program shares many of them.

func TestControlledRandInGoroutine(t *testing.T) {
	requireCheck(t)
	holds(t, plain{Jobs: jobs{job("draw", func(context.Context) error {
		done := make(chan int64)
		go func() { done <- rand.Int63() }()
		<-done
		return nil
	})}})
}

//go:linkname fastrand runtime.fastrand
func fastrand() uint32

//go:linkname fastrandn runtime.fastrandn
func fastrandn(n uint32) uint32

//go:linkname fastrand64 runtime.fastrand64
func fastrand64() uint64

// Libraries link to the runtime's generator, and draw until they have a seed that is not zero, or two different indexes.
func TestControlledGeneratorOfTheRuntime(t *testing.T) {
	requireCheck(t)
	rows := service.NewTable("rows", map[string]uint64{})
	holds(t, plain{Fakes: fakes{rows}, Jobs: jobs{job("draw", func(ctx context.Context) error {
		seed, wide, index := fastrand(), fastrand64(), fastrandn(1<<30)
		if seed == 0 || fastrand() == seed || fastrand64() == wide || fastrandn(1<<30) == index {
			return service.Reject("the numbers do not vary")
		}
		return rows.Put(ctx, "seed", wide)
	})}})
}

// A goroutine that stopped inside one of these functions would keep the property from calling it.
func TestControlledLocksOfTheLibrary(t *testing.T) {
	requireCheck(t)
	for name, f := range map[string]func(){
		"rand.Int63":       func() { rand.Int63() },
		"rand.Uint64":      func() { rand.Uint64() },
		"rand.Uint32":      func() { rand.Uint32() },
		"rand.NormFloat64": func() { rand.NormFloat64() },
		//lint:ignore SA1019 old services call it
		"rand.Read": func() { rand.Read(make([]byte, 3)) },
		//lint:ignore SA1019 old services call it
		"rand.Seed":   func() { rand.Seed(1) },
		"rand/v2":     func() { randv2.Uint64() },
		"crypto/rand": func() { cryptorand.Text() },
		"time.Local":  func() { _, _ = time.Unix(0, 0).Zone() },
		"time zones":  func() { time.LoadLocation("Europe/Oslo") },
		"log":         func() { log.Print("a") },
		"slog":        func() { slog.Info("a") },
		"fmt":         func() { fmt.Println("a") },
		"os":          func() { os.Getenv("A") },
		"json":        func() { json.Marshal(struct{ A int }{}) },
		"reflect":     func() { reflect.FuncOf(nil, nil, false) },
		"expvar":      func() { expvar.Do(func(expvar.KeyValue) {}) },
	} {
		t.Run(name, func(t *testing.T) {
			test := program(func() any {
				twice(f)
				return nil
			})
			test.Packages = []string{"math", "time"} // not even if they are named
			test.Properties = calling(f)
			holds(t, test)
		})
	}
}

// calling returns a property that calls a function. Since it reads no fake, caulk evaluates it again after each input.
func calling(f func()) properties {
	return always("it returns", func(model.View) bool {
		f()
		return true
	})
}

type writerFunc func()

func (f writerFunc) Write(b []byte) (int, error) {
	f()
	return len(b), nil
}

func lockAndUnlock(mu *sync.Mutex) {
	mu.Lock()
	defer mu.Unlock()
}

// The service's own code has switch points, even if the library has called it with a lock.
func TestControlledDeadlockThroughALogger(t *testing.T) {
	requireCheck(t)
	story := expect(t, "no panic", program(func() any {
		var mu sync.Mutex
		logger := log.New(writerFunc(func() { lockAndUnlock(&mu) }), "", 0)
		together(func() { logger.Print("a") }, func() {
			mu.Lock()
			defer mu.Unlock()
			logger.Print("b")
		})
		return nil
	}))
	if !strings.Contains(story, "deadlock") {
		t.Error("it is no deadlock")
	}
}

// failsInChild runs a test in a child process, which must end by itself with a status and print all texts.
func failsInChild(t *testing.T, status int, test func(), texts ...string) {
	t.Helper()
	if os.Getenv(childVariable) != "" {
		test()
		return
	}
	t.Parallel() // it mostly waits
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=1m")
	child.Env = append(os.Environ(), childVariable+"=1")
	out, _ := child.CombinedOutput()
	isRight := child.ProcessState.ExitCode() == status && !strings.Contains(string(out), "test timed out") && !strings.Contains(string(out), "DATA RACE")
	for _, text := range texts {
		isRight = isRight && strings.Contains(string(out), text)
	}
	if !isRight {
		t.Errorf("%v, want %d and %q in\n%.3000s", child.ProcessState, status, texts, out)
	}
}

func TestControlledPropertyWaitsForLogger(t *testing.T) {
	requireCheck(t)
	failsInChild(t, 1, func() {
		test := program(func() any {
			var mu sync.Mutex
			log.SetOutput(writerFunc(func() { lockAndUnlock(&mu) }))
			twice(func() { log.Print("a") })
			return nil
		})
		test.Properties = calling(func() { log.Print("b") })
		holds(t, test)
	}, "waits in log.Logger.output (library_test.go:", "a mutex that the service holds")
}

// If Test.Packages names a package of the standard library, goroutines stop inside its locks.
func TestControlledNamedLockThatCaulkNeeds(t *testing.T) {
	requireCheck(t)
	failsInChild(t, 1, func() {
		test := program(func() any {
			twice(func() { io.ReadFull(cryptorand.Reader, make([]byte, 1)) })
			return nil
		})
		test.Packages = []string{"testing/cryptotest"}
		holds(t, test)
	}, "waits in cryptotest.lockedReader.Read for a mutex that the service holds", "Test.Packages")
}

// sharesMutex returns a test whose job and property lock the same mutex.
func sharesMutex(unlock func(mu *sync.Mutex)) plain {
	var mu sync.Mutex
	rows := service.NewTable("rows", map[string]int{})
	isSearching := false // the first runs come before any property
	return plain{
		Fakes: fakes{rows},
		Jobs: jobs{job("put", func(ctx context.Context) error {
			if isSearching {
				mu.Lock()
				defer unlock(&mu)
			}
			return rows.Put(ctx, "a", 1)
		})},
		Properties: calling(func() {
			isSearching = true
			lockAndUnlock(&mu)
		}),
	}
}

func TestPropertyWaitsForMutexOfACall(t *testing.T) {
	failsInChild(t, 1, func() { holds(t, sharesMutex((*sync.Mutex).Unlock)) },
		"waits in cases.lockAndUnlock (library_test.go:", "a mutex that the service holds")
}

func TestPropertyWaitsForMutexForEver(t *testing.T) {
	failsInChild(t, 2, func() {
		test := sharesMutex(func(*sync.Mutex) {})
		test.Options.HandlerTime = 3 * time.Second
		holds(t, test)
	}, "TestPropertyWaitsForMutexForEver cannot go on", "waits in cases.lockAndUnlock (library_test.go:", "nothing releases")
}

// lockedContext is a context whose Deadline takes a mutex.
type lockedContext struct {
	context.Context
	mu *sync.Mutex
}

func (c lockedContext) Deadline() (time.Time, bool) {
	lockAndUnlock(c.mu)
	return c.Context.Deadline()
}

// caulk reads the deadline of every open call.
func TestContextWaitsForMutexOfACall(t *testing.T) {
	failsInChild(t, 2, func() {
		rows := service.NewTable("rows", map[string]int{})
		holds(t, plain{Fakes: fakes{rows}, Jobs: jobs{job("put", func(ctx context.Context) error {
			var mu sync.Mutex
			mu.Lock()
			defer mu.Unlock()
			return rows.Put(lockedContext{ctx, &mu}, "a", 1)
		})}})
	}, "a context or another value of the service blocks")
}

// caulk needs the logger's mutex to restore its output, and to capture it for the next test.
func TestWriterOfLoggerNeverReturns(t *testing.T) {
	failsInChild(t, 1, func() {
		test := afterFailure(func() {
			log.SetOutput(writerFunc(func() { select {} }))
			log.Print("a")
		})
		t.Run("first", func(t *testing.T) { holds(t, test) })
		t.Run("next", func(t *testing.T) { holds(t, afterFailure(func() {})) })
	}, "/first", "/next", "the standard logger stays locked")
}
