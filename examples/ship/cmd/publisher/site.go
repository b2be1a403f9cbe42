package main

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
)

// site is a site for trials. It keeps its page in memory, and refuses an upload with an old token.
type site struct {
	mu    sync.Mutex
	token int
	text  string
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token, _ := strconv.Atoi(r.URL.Query().Get("token")) // without one, the upload counts as the oldest
	text, err := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case r.Method != http.MethodPut:
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprint(w, s.text)
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
	case token < s.token:
		http.Error(w, "the token is outdated", http.StatusConflict)
	default:
		s.token, s.text = token, string(text)
	}
}
