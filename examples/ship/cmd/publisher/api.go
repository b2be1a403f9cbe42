package main

import (
	"fmt"
	"io"
	"net/http"

	"github.com/caulk-go/caulk/examples/ship"
	"github.com/caulk-go/caulk/runner"
)

// addRoutes adds the API for editors. POST /page answers when the page is on disk, or with ?wait
// when it is published.
func addRoutes(mux *http.ServeMux, desk runner.Typed[ship.Desk, ship.Msg]) {
	mux.HandleFunc("POST /page", func(w http.ResponseWriter, r *http.Request) {
		text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		saved, err := desk.Call(r.Context(), ship.Msg{Type: "Submit", Page: ship.Page{Text: string(text)}})
		if err == nil && r.URL.Query().Has("wait") {
			_, err = desk.Await(r.Context(), func(s ship.Desk) bool { return s.Published >= saved.Page.Version })
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "version", saved.Page.Version)
	})
}
