package web_test

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/web"
)

// This page shows one fixed system. Pass the handler to http.ListenAndServe to open it in a browser.
func ExampleHandler() {
	mark2, err := model.FindAlgorithm(algos.All(), "mark2")
	if err != nil {
		panic(err)
	}
	handler := web.Handler(web.Config{
		Name:       "caulk",
		Algorithms: []model.Algorithm{*mark2},
		Flags:      "--algo mark2",
		System:     func(context.Context, []string) (model.System, error) { return mark2.System(model.Config{}) },
		Test: func(*model.System, trace.Path, string) ([]byte, error) {
			return nil, errors.New("this page writes no Go tests")
		},
	})

	page := httptest.NewRecorder()
	handler.ServeHTTP(page, httptest.NewRequest("GET", "http://localhost/", nil))
	fmt.Println(page.Code, page.Header().Get("Content-Type"))
	// Output: 200 text/html; charset=utf-8
}
