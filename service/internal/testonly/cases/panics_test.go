package cases

import (
	"runtime"
	"strings"
	"testing"
)

// caulk check ends a goroutine whose panic nothing has recovered. How the runtime unwinds it differs between releases.
func TestControlledPanicsInDeferredFunctions(t *testing.T) {
	requireCheck(t)
	for name, end := range map[string]func(){
		"return": func() {},
		"panic":  func() { panic("first") },
		"Goexit": runtime.Goexit,
	} {
		t.Run(name, func(t *testing.T) {
			story := expect(t, "no panic", program(func() any {
				done := make(chan struct{})
				go func() {
					defer close(done)
					defer func() { panic("last") }()
					end()
				}()
				<-done
				return nil
			}))
			if !strings.Contains(story, "a goroutine of main panics: last") {
				t.Error("the last panic is missing")
			}
		})
	}
}
