package cases

import (
	"strings"
	"sync"
	"testing"
)

// reuse ends a first round of a WaitGroup while another goroutine may wait for it, and then calls next.
func reuse(next func(wg *sync.WaitGroup, returned <-chan bool)) plain {
	return program(func() any {
		var wg sync.WaitGroup
		returned := make(chan bool)
		wg.Add(1)
		together(func() {
			wg.Wait()
			close(returned)
		}, func() {
			wg.Done()
			next(&wg, returned)
		})
		return nil
	})
}

func TestControlledWaitGroupIsReused(t *testing.T) {
	requireCheck(t)
	for name, next := range map[string]func(*sync.WaitGroup, <-chan bool){
		"Add": func(wg *sync.WaitGroup, _ <-chan bool) {
			wg.Add(1)
			wg.Done()
		},
		"Go": func(wg *sync.WaitGroup, _ <-chan bool) { wg.Go(func() {}) },
		"Go and Wait": func(wg *sync.WaitGroup, _ <-chan bool) {
			wg.Go(func() {})
			wg.Wait()
		},
	} {
		t.Run(name, func(t *testing.T) {
			story := expect(t, "no panic", reuse(next))
			if !strings.Contains(story, "WaitGroup is reused before previous Wait has returned") {
				t.Error("that is another panic")
			}
		})
	}
	t.Run("after Wait has returned", func(t *testing.T) {
		holds(t, reuse(func(wg *sync.WaitGroup, returned <-chan bool) {
			<-returned
			wg.Add(1)
			wg.Done()
		}))
	})
	t.Run("with no task", func(t *testing.T) {
		holds(t, reuse(func(wg *sync.WaitGroup, _ <-chan bool) { wg.Add(0) }))
	})
}
