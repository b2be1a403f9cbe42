package runner_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// forgetful is an agent that stays in its first state.
type forgetful[S any] struct{ first S }

func (f forgetful[S]) Fresh(model.ID, []model.ID, int) (S, []model.Message[int]) { return f.first, nil }
func (forgetful[S]) Receive(s S, _ model.Message[int]) (S, []model.Message[int]) { return s, nil }

// keeper also persists it.
type keeper[S any] struct {
	forgetful[S]
	upgrade model.Upgrade
}

func (keeper[S]) Persist(s S) S            { return s }
func (k keeper[S]) Upgrade() model.Upgrade { return k.upgrade }
func (keeper[S]) Restart(_ model.ID, _ []model.ID, _ int, s S) (S, []model.Message[int]) {
	return s, nil
}

func alone(agent model.Node) model.System {
	return model.System{Name: "grocery", Agents: []model.Node{model.Named("keeper", agent)}}
}

func keeping[S any](first S, u model.Upgrade) model.System {
	return alone(model.Of(keeper[S]{forgetful[S]{first}, u}))
}

func migrated[S any](migrations ...model.Migration) model.System {
	var zero S
	return keeping(zero, model.Upgrade{Migrations: migrations})
}

// startOnce starts and stops agent 1, and returns its state. A refusal must have one line, and leave the
// file unchanged.
func startOnce(t *testing.T, c runner.Config) (state string, refusal error) {
	t.Helper()
	c.Self = 1
	file := filepath.Join(c.Data, runner.DiskName)
	before, _ := os.ReadFile(file) // a new node has none
	n, refusal := runner.Start(c)
	if refusal != nil {
		after, err := os.ReadFile(file)
		if err != nil || !bytes.Equal(before, after) || strings.Contains(refusal.Error(), "\n") {
			t.Errorf("the refusal %q has changed the file, or has several lines; %v", refusal, err)
		}
		return "", refusal
	}
	status, err := n.Status(t.Context())
	n.Stop()
	if err := errors.Join(err, n.Wait()); err != nil {
		t.Fatal(err)
	}
	return status.State, nil
}

func wantState(t *testing.T, c runner.Config, want string) {
	t.Helper()
	state, err := startOnce(t, c)
	if err != nil || !strings.HasSuffix(state, want) {
		t.Errorf("the state is %s, %v; want %s", state, err, want)
	}
}

type (
	account struct {
		Euros int
		Cache []string // always zero, like a field that is not persistent
	}
	wallet struct {
		Seen  bool
		Euros int64
	}
	purse struct{ Cents int }
	bank  struct{ Balance int }

	fragile    struct{ keeper[wallet] }
	leaky      struct{ keeper[wallet] }
	misdefined struct{ forgetful[account] }
)

func (fragile) Restart(model.ID, []model.ID, int, wallet) (wallet, []model.Message[int]) {
	panic("no restart")
}

func (leaky) Persist(w wallet) wallet { return wallet{Seen: w.Seen} }

func (*misdefined) Upgrade() model.Upgrade { return model.Upgrade{} }

func TestChangedAgents(t *testing.T) {
	rename := func(from, to string) model.Migration { return model.Migration{Rename: map[string]string{from: to}} }
	convert := func(f any) model.Migration { return model.Migration{Convert: f} }
	toCents := convert(func(old struct{ Euros int }) (purse, error) { return purse{100 * old.Euros}, nil })
	larger := model.Upgrade{Compatible: func(stored, now model.Identity) bool { return stored.Params["size"] < now.Params["size"] }}
	sized := func(size int, u model.Upgrade) model.System {
		sys := keeping(wallet{}, u)
		sys.Params = map[string]int{"size": size}
		return sys
	}
	for _, c := range []struct {
		name           string
		sys            model.System
		state, refusal string
	}{
		{name: "no declaration", sys: migrated[wallet](), state: "{Seen: false, Euros: 7}"},
		{name: "renamed", sys: migrated[bank](rename("Euros", "Balance")), state: "{Balance: 7}"},
		{name: "two migrations", sys: migrated[bank](toCents, rename("Cents", "Balance")), state: "{Balance: 700}"},
		{name: "converted once", sys: migrated[wallet](convert(func(w wallet) (wallet, error) { return wallet{true, 2 * w.Euros}, nil })), state: "Euros: 14}"},
		{name: "compatible", sys: sized(1, larger), state: "Euros: 7}"},

		{name: "lost field", sys: migrated[bank](), refusal: `the field Euros has a value, but bank has no such field: in the agent's method Upgrade, add a model.Migration that renames "Euros"`},
		{name: "misspelled", sys: migrated[bank](rename("Euro", "Balance")), refusal: "the field Euros"},
		{name: "incomplete old type", sys: migrated[bank](convert(func(purse) (bank, error) { return bank{}, nil })), refusal: "migration 1: the field Euros"},
		{name: "error", sys: migrated[bank](convert(func(account) (bank, error) { return bank{}, errors.New("too rich") })), refusal: "migration 1: too rich"},
		{name: "panic", sys: migrated[bank](convert(func(account) (bank, error) { panic("too rich") })), refusal: "panics: too rich"},
		{name: "signature", sys: migrated[bank](convert(func(account) bank { return bank{} })), refusal: "must be a func(Old) (New, error)"},
		{name: "restart panics", sys: alone(model.Of(fragile{})), refusal: "panics: no restart"},
		{name: "field not persisted", sys: alone(model.Of(leaky{})), refusal: "the field Euros has a value, but Persist does not keep it"},
		{name: "nothing persisted", sys: alone(model.Of(forgetful[wallet]{})), refusal: "the agent has no method Persist"},
		{name: "name taken over", sys: migrated[wallet](rename("Cache", "Euros")), refusal: "the field Euros has a value, and another field is renamed to it"},
		{name: "pointer receiver", sys: alone(model.Of(misdefined{})), refusal: "it would be ignored"},
		{name: "parameter", sys: sized(1, model.Upgrade{}), refusal: "its parameters are map[], not map[size:1]"},
		{name: "incompatible", sys: sized(-1, larger), refusal: "its parameters are"},
		{name: "empty fingerprint", sys: keeping(bank{}, model.Upgrade{Layouts: []model.Layout{{}}}), refusal: "at least 16 digits"},
	} {
		t.Run(c.name, func(t *testing.T) {
			config := runner.Config{System: keeping(account{Euros: 7}, model.Upgrade{}), Data: t.TempDir()}
			wantState(t, config, "}")
			config.System = c.sys
			if c.refusal == "" {
				wantState(t, config, c.state)
				wantState(t, config, c.state) // nothing is applied twice
				return
			}
			state, err := startOnce(t, config)
			if err == nil || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("the state is %q, %v; want the error %q", state, err, c.refusal)
			}
		})
	}
}

// A node that skips versions must end with the same state as one that has run each.
func TestReusedNameIsRenamedAgain(t *testing.T) {
	type first struct{ Total, Sum int } // Total is not persistent
	type third struct{ Total, Balance int }
	data := t.TempDir()
	wantState(t, runner.Config{System: keeping(first{Sum: 7}, model.Upgrade{}), Data: data}, "Sum: 7}")
	sys := migrated[third](
		model.Migration{Rename: map[string]string{"Sum": "Total"}},
		model.Migration{Rename: map[string]string{"Total": "Balance"}})
	wantState(t, runner.Config{System: sys, Data: data}, "{Total: 0, Balance: 7}")
}

func TestLaterDataIsRefused(t *testing.T) {
	data := t.TempDir()
	wantState(t, runner.Config{System: migrated[bank](model.Migration{}), Data: data}, "{Balance: 0}")
	_, err := startOnce(t, runner.Config{System: migrated[bank](), Data: data})
	if err == nil || !strings.Contains(err.Error(), "migration 1, which this build lacks") {
		t.Errorf("the error is %v", err)
	}
}

func TestAgentBecomesPersistent(t *testing.T) {
	data := t.TempDir()
	wantState(t, runner.Config{System: alone(model.Of(forgetful[purse]{purse{1}})), Data: data}, "{Cents: 1}")
	wantState(t, runner.Config{System: alone(model.Of(forgetful[bank]{bank{2}})), Data: data}, "{Balance: 2}")
	wantState(t, runner.Config{System: keeping(bank{3}, model.Upgrade{}), Data: data}, "{Balance: 3}")
	wantState(t, runner.Config{System: keeping(bank{4}, model.Upgrade{}), Data: data}, "{Balance: 3}")
}

// storedBy returns a copy of the folder that a release has written for grocery.
func storedBy(t *testing.T, release string) string {
	t.Helper()
	archive, err := zip.OpenReader("testdata/releases.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	dir := t.TempDir()
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, release)
}

var releases = []string{"f13cef4", "02006a8"}

// An unchanged agent continues with the data and the trace of each release.
func TestDataOfReleases(t *testing.T) {
	for _, release := range releases {
		dir := storedBy(t, release)
		c := runner.Config{System: grocery(), Data: filepath.Join(dir, "data"), Trace: filepath.Join(dir, "trace")}
		for range 2 {
			wantState(t, c, `{Goods: map["rice": {}, "tea": {}], Last: {Name: "rice", rank: 2}, Count: 2, Waiting: []}`)
		}
		_, files, err := validate.Setting([]string{c.Trace})
		if err != nil {
			t.Fatal(err)
		}
		r, err := validate.Check(&c.System, files, nil)
		if err != nil || r.Verdict != validate.Valid || r.Steps != 8 || r.NotJudged != "" {
			t.Errorf("%s: %+v, %v", release, r, err)
		}
	}
}

// The first release created its file before the first step of the agent.
func TestFileWithoutFirstStep(t *testing.T) {
	data := filepath.Join(storedBy(t, "f13cef4"), "unstarted")
	wantState(t, runner.Config{System: keeping(bank{3}, model.Upgrade{}), Data: data}, "{Balance: 3}")
	wantState(t, runner.Config{System: migrated[bank](), Data: data}, "{Balance: 3}")
}

// An agent that changes together with caulk declares the layout that the refusal asks for.
func TestChangedAgentReadsDataOfReleases(t *testing.T) {
	type stock struct {
		Open  bool
		Sales int
	}
	for _, release := range releases {
		u := model.Upgrade{Migrations: []model.Migration{{Rename: map[string]string{"Count": "Sales", "Goods": "_", "Last": "_"}}}}
		c := runner.Config{System: keeping(stock{}, u), Data: filepath.Join(storedBy(t, release), "data")}
		_, err := startOnce(t, c)
		if err == nil {
			t.Fatalf("%s: the data is read without its layout", release)
		}
		fingerprint := regexp.MustCompile(`"[0-9a-f]{16}"`).FindString(err.Error())
		types := map[string]any{`struct{Name string "json:\"name\""; rank int}`: order{}}
		u.Layouts = []model.Layout{{Fingerprint: strings.Trim(fingerprint, `"`), Value: shelf{}, Types: types}}
		c.System = keeping(stock{}, u)
		wantState(t, c, "{Open: false, Sales: 2}")
	}
}

// These types contain themselves inside a struct or an array.
type (
	outer struct {
		Before int
		List   []struct{ Outer outer }
		After  int
	}
	pairs struct {
		Pairs [][2]pairs
		N     int
	}
	bare struct {
		List []struct{ Bare bare }
		N    int
	}
	tagged struct {
		Tags  []string
		List  []struct{ Tagged tagged }
		Pairs [][2]tagged
		N     int
	}
)

// A node opens all records of such types that v0.1.3 could open. That release left out the inner fields of some values, and
// then refused its own record, which must not be read as another value now.
func TestDataOfTypesThatContainThemselves(t *testing.T) {
	dir := storedBy(t, "c1c735ed")
	stored := func(name string, sys model.System) runner.Config {
		return runner.Config{System: sys, Data: filepath.Join(dir, name)}
	}
	leaf := func(n string) string { return "{Tags: [], List: [], Pairs: [], N: " + n + "}" }
	for range 2 {
		wantState(t, stored("flat", migrated[outer]()), "{Before: 1, List: [], After: 2}")
		wantState(t, stored("padded", migrated[bare]()), "{List: [{Bare: {List: [{Bare: {List: [], N: 0}}], N: 2}}], N: 1}")
		wantState(t, stored("nested", migrated[tagged]()), `{Tags: ["a"], List: [{Tagged: `+leaf("2")+"}], Pairs: [["+leaf("3")+", "+leaf("4")+"]], N: 1}")
	}
	for _, c := range []runner.Config{stored("cut-struct", migrated[outer]()), stored("cut-array", migrated[pairs]())} {
		if state, err := startOnce(t, c); err == nil || !strings.Contains(err.Error(), "truncated") {
			t.Errorf("%s gives %s, %v", c.Data, state, err)
		}
	}
}
