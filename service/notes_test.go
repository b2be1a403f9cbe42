package service_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
)

func TestTheNotesRepeatTheCaveatOfAFake(t *testing.T) {
	const caveat = "sends each mail at once; a real server can delay one"
	rows := service.NewTable("rows", map[string]int{})
	put := func(ctx context.Context, _ struct{}) error { return rows.Put(ctx, "k", 1) }
	r, story := service.Explore(t, service.Test[struct{}]{
		New:   func(testing.TB) struct{} { return struct{}{} },
		Fakes: []service.AnyFake{rows, service.NewFake("mail", 0).Caveat(caveat)},
		Jobs:  []service.Job[struct{}]{{Name: "put", Do: put}},
	})
	if !slices.ContainsFunc(r.Notes, func(note string) bool { return strings.Contains(note, "mail: "+caveat) }) {
		t.Errorf("the notes are %q\n%s", r.Notes, story)
	}
}
