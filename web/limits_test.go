package web_test

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/show/viewer"
)

// The limits that the page keeps to.
const (
	mostPage  = 200_000 // bytes, of all that there is to load before one can begin
	firstTime = 300 * time.Millisecond
	moveTime  = 100 * time.Millisecond
	patience  = 50 // attempts: others may be busy on this machine, which never makes it faster
)

// quick does something until it took no longer than the limit.
func quick(t *testing.T, what string, limit time.Duration, do func()) {
	t.Helper()
	fastest := time.Hour
	for range patience {
		began := time.Now()
		do()
		if fastest = min(fastest, time.Since(began)); fastest <= limit {
			return
		}
	}
	t.Errorf("%s takes %s at best, more than %s", what, fastest, limit)
}

func TestFirstPageIsSmallAndQuick(t *testing.T) {
	longtest.Require(t)
	address := serve(t)
	files, err := fs.ReadDir(viewer.Files(), ".")
	if err != nil {
		t.Fatal(err)
	}
	quick(t, "the first page", firstTime, func() {
		size := 0
		for _, file := range append([]string{"api/algorithms", "setting.js"}, names(files)...) {
			response, err := http.Get(address + file)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(response.Body)
			response.Body.Close()
			if err != nil || response.StatusCode != http.StatusOK {
				t.Fatalf("%s: %s, %v", file, response.Status, err)
			}
			size += len(body)
		}
		for _, what := range []string{"state", "diagram"} {
			_, answer := ask(t, address+"api/"+what, `{"Flags":"--algo mark2 --wipe 3"}`, nil)
			body, err := json.Marshal(answer)
			if err != nil {
				t.Fatal(err)
			}
			size += len(body)
		}
		if size > mostPage {
			t.Fatalf("the first page has %d bytes", size)
		}
	})
}

func names(files []os.DirEntry) []string {
	var list []string
	for _, f := range files {
		if f.Name() != "index.html" { // it is asked for by the address alone
			list = append(list, f.Name())
		}
	}
	return append(list, "")
}

// Every move on the way to an end of mark3 is answered at once.
func TestMovesAreQuick(t *testing.T) {
	longtest.Require(t)
	address := serve(t)
	place, path := found(t, address, `{"Flags":"--algo mark3 --wipe 3","To":"end"}`)
	if len(path) < 5 {
		t.Fatalf("the end is near: %s", place)
	}
	for n := range path {
		part, err := json.Marshal(path[:n+1])
		if err != nil {
			t.Fatal(err)
		}
		q := fmt.Sprintf(`{"Flags":"--algo mark3 --wipe 3","Path":%s}`, part)
		quick(t, fmt.Sprintf("move %d", n+1), moveTime, func() { ask(t, address+"api/state", q, nil) })
	}
}
