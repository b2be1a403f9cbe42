// Package register is the README's example of a cluster: a server that keeps one value in a file.
package register

import (
	"io"
	"net/http"
	"os"
	"sync"
)

// writeFile is the bug. TestWithSave replaces it.
var writeFile = os.WriteFile

// Handler stores the body of a PUT, and returns it for a GET.
func Handler(file string) http.Handler {
	var mu sync.Mutex
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		if r.Method == http.MethodGet {
			value, _ = os.ReadFile(file) // it is missing at first
			w.Write(value)
			return
		}
		if err == nil {
			err = writeFile(file, value, 0o600)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}
