package group

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/natstest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func systemOf(s trace.Setting) (model.System, error) {
	all := algos.All()
	return s.System(&all[slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Name == s.Algo })])
}

func listen(t *testing.T, processes int, o Options) *Host {
	t.Helper()
	h, err := Listen(processes, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.link.close)
	return h
}

// startJoins starts processes that join, and returns their results.
func startJoins(t *testing.T, count int, o Options, system func(trace.Setting) (model.System, error)) <-chan error {
	results := make(chan error, count)
	for range count {
		go func() { results <- Join(t.Context(), o, system) }()
	}
	return results
}

// prove explores a system with 8,832 states.
func prove(t *testing.T, h *Host) error {
	sys, err := systemOf(trace.Setting{Algo: "twophase", Params: map[string]int{"managers": 5}})
	if err != nil {
		return err
	}
	r, err := h.Explore(t.Context(), sys, explorer.Options{NoReduction: true})
	if err == nil && (r.Verdict != explorer.Holds || r.States != 8832) {
		t.Errorf("the verdict is %s after %d states", r.Verdict, r.States)
	}
	return err
}

func TestSmallMaxPayload(t *testing.T) {
	fails := func(trace.Setting) (model.System, error) {
		return model.System{}, errors.New("a long error" + strings.Repeat(".", 5000))
	}
	for _, c := range []struct {
		maxPayload int
		system     func(trace.Setting) (model.System, error)
		want       string
	}{{2048, systemOf, ""}, {2048, fails, "a long error"}, {600, systemOf, "raise max_payload"}} {
		o := Options{Secret: "sesame", Server: natstest.Start(t, fmt.Sprint("max_payload: ", c.maxPayload)).Address}
		h := listen(t, 2, o)
		startJoins(t, 1, o, c.system)
		err := prove(t, h)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("with %d bytes, the error is %v, want %q", c.maxPayload, err, c.want)
		}
	}
}

// Two searches with one secret divide the processes, and the end of one search leaves the other its share.
func TestSearchesShareASecret(t *testing.T) {
	o := Options{Secret: "sesame", Server: natstest.Start(t, "").Address, Log: func(text string) {
		if strings.Contains(text, "the search continues") {
			t.Error(text)
		}
	}}
	hosts := []*Host{listen(t, 3, o), listen(t, 3, o), listen(t, 3, o)}
	results := startJoins(t, 6, o, systemOf)
	search := func(h *Host) {
		if err := prove(t, h); err != nil {
			t.Error(err)
		}
		h.Close()
	}
	expectEnds := func(count int) {
		for range count {
			if err := <-results; err != nil {
				t.Error(err)
			}
		}
	}
	var together sync.WaitGroup
	together.Go(func() { search(hosts[0]) })
	together.Go(func() { search(hosts[1]) })
	together.Wait()
	expectEnds(4)
	if len(results) > 0 {
		t.Fatal("the processes of the last search have ended")
	}
	search(hosts[2])
	expectEnds(2)
}

func TestRefusalsOfTheServer(t *testing.T) {
	address := natstest.Start(t, `authorization {users: [
		{user: all, password: p}
		{user: deaf, password: p, permissions: {subscribe: "orders.>"}}
		{user: mute, password: p, permissions: {publish: "orders.>"}}
	]}`).Address
	as := func(user string) Options {
		return Options{Secret: "sesame", Server: "nats://" + user + ":p@" + address}
	}
	expect := func(what string, err error, cure string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), cure) {
			t.Errorf("%s: the error is %v", what, err)
		}
	}
	const allow = "publish and subscribe to caulk.>"
	_, err := Listen(2, as("deaf"))
	expect("a host that cannot subscribe", err, allow)
	expect("a process that cannot subscribe", <-startJoins(t, 1, as("deaf"), systemOf), allow)
	expect("a process that cannot publish", <-startJoins(t, 1, as("mute"), systemOf), allow)
	startJoins(t, 1, as("all"), systemOf)
	expect("a host that cannot publish", prove(t, listen(t, 2, as("mute"))), allow)

	_, err = Listen(2, Options{Server: natstest.Start(t, "max_subscriptions: 1").Address})
	expect("one subscription", err, "two subscriptions")

	h := listen(t, 2, as("all"))
	h.link.conn.Close() // as the client does if its credentials have expired
	expect("a closed connection", prove(t, h), "has ended")
}
