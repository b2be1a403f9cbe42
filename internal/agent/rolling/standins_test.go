package rolling_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

var outside = scenario.Rollout{Outside: []string{"hook"}}

// asking returns a node that begins with a request, and a player that answers it. Each records what
// number makes of its message. That must be 7 for both.
func asking[M any](request, answer M, number func(M) int) model.System {
	node := agent[int, M]{
		fresh:   func(model.ID) (int, []model.Message[M]) { return 0, []model.Message[M]{{To: 2, Body: request}} },
		receive: func(_ int, m model.Message[M]) (int, []model.Message[M]) { return 1 + number(m.Body), nil },
	}
	player := agent[int, M]{receive: func(_ int, m model.Message[M]) (int, []model.Message[M]) {
		return 1 + number(m.Body), []model.Message[M]{{To: 1, Body: answer}}
	}}
	return model.System{
		Agents:     []model.Node{model.Of(node), model.Named("hook", model.Of(player))},
		Budgets:    map[model.Budget]int{model.Rollbacks: 1},
		Properties: []model.Property{model.EachAgent("it gets 7", func(_ model.ID, n int) error { return failIf(n != 0 && n != 8) })},
	}
}

type (
	plain  struct{ N int }
	longer struct{ N, Fee int }
	amount struct{ Amount int }

	facelessLonger struct{ N, Fee int }

	optionalCents struct {
		Cents int `caulk:"optional"`
	}
)

func (facelessLonger) HidesSender() {}

// choosing gives the player of a system two answers.
func choosing[M any](sys model.System, first, second M) model.System {
	sys.Agents = []model.Node{sys.Agents[0], model.Named("hook", model.Choosing(func(c model.Chooser) model.Node {
		return model.Of(agent[int, M]{receive: func(int, model.Message[M]) (int, []model.Message[M]) {
			return 0, []model.Message[M]{{To: 1, Body: model.Choose(c, first, second)}}
		}})
	}))}
	return sys
}

func TestAPlayerHasTheVersionOfItsNode(t *testing.T) {
	short := asking(plain{7}, plain{7}, func(p plain) int { return p.N })
	long := func(request, answer longer) model.System {
		return asking(request, answer, func(p longer) int { return p.N })
	}
	inParts := func(request, answer longer) model.System {
		return asking(request, answer, func(p longer) int { return p.N + p.Fee })
	}
	other := asking(amount{7}, amount{7}, func(p amount) int { return p.Amount })
	inCents := asking(plain{700}, plain{700}, func(p plain) int { return p.N / 100 })
	viewing := func(field string, value any) scenario.Rollout {
		return scenario.Rollout{Outside: outside.Outside, Views: []scenario.View{{Field: field, Value: value}}}
	}
	asAmount := viewing("Amount", func(p plain) int { return p.N })
	seven := func(any) int { return 7 }
	echoing := func(request any) model.System {
		sys := knowing(asking(request, nil, seven))
		sys.Agents[1] = model.Named("hook", model.Of(agent[int, any]{receive: func(_ int, m model.Message[any]) (int, []model.Message[any]) {
			return 0, []model.Message[any]{{To: 1, Body: m.Body}}
		}}))
		return sys
	}
	for name, c := range map[string]struct {
		older, newer model.System
		rollout      scenario.Rollout
		want         string
	}{
		"a new field in the request":   {short, long(longer{7, 1}, longer{N: 7}), outside, "holds"},
		"a new field in the answer":    {short, long(longer{N: 7}, longer{7, 1}), outside, "holds"},
		"a wrong answer":               {short, long(longer{N: 7}, longer{6, 1}), outside, "violated: it gets 7"},
		"a field is removed":           {long(longer{7, 1}, longer{7, 1}), short, outside, "holds: changes nothing in a stand-in"},
		"an old node reads its field":  {inParts(longer{N: 7}, longer{7, 1}), short, outside, "violated: it gets 7"},
		"a view supplies a new field":  {short, inParts(longer{6, 1}, longer{6, 1}), viewing("", func(p plain) longer { return longer{p.N - 1, 1} }), "holds"},
		"a renamed field":              {short, other, outside, `error: does not supply the field "Amount"`},
		"a renamed optional field":     {asking(optionalCents{7}, optionalCents{7}, func(p optionalCents) int { return p.Cents }), other, outside, `error: does not supply the field "Amount"`},
		"a renamed field, viewed":      {short, other, asAmount, "holds"},
		"another unit":                 {short, inCents, viewing("N", func(p plain) int { return 100 * p.N }), "holds"},
		"a renamed kind of answer":     {asking[any](hello{}, plain{}, seven), asking[any](hello{}, amount{}, seven), outside, "holds"},
		"a choice of the older player": {choosing(short, plain{7}, plain{6}), choosing(other, amount{7}, amount{7}), asAmount, "holds"},
		"both players can err":         {choosing(short, plain{7}, plain{6}), choosing(other, amount{7}, amount{6}), asAmount, "violated: it gets 7"},
		"a new kind of call":           {echoing(hello{}), echoing(amount{}), outside, "holds"},
		"several older answers":        {choosing(inParts(longer{N: 7}, longer{}), longer{7, 0}, longer{7, 1}), short, outside, "violated: it gets 7"},
		"an anonymous answer": {
			asking(faceless{7}, faceless{7}, func(p faceless) int { return p.N }),
			asking(facelessLonger{N: 7}, facelessLonger{7, 1}, func(p facelessLonger) int { return p.N }),
			outside, "holds",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if r := expect(t, rolling(t, c.older, c.newer, c.rollout), c.want); r != nil && len(r.Caveats) > 0 {
				t.Error(r.Caveats)
			}
		})
	}
}

// knowing returns a system that can take the kinds hello and plain.
func knowing(sys model.System) model.System {
	sys.Bodies = []any{hello{}, plain{}}
	return sys
}

// calling returns a client that sends a request to agent 1. That passes it on to another agent, or
// to itself, which answers.
func calling[M any](request, answer M, answerer model.ID) model.System {
	const client = 3
	node := agent[int, M]{receive: func(_ int, m model.Message[M]) (int, []model.Message[M]) {
		if m.From == client {
			return 1, []model.Message[M]{{To: answerer, Body: request}}
		}
		return 2, []model.Message[M]{{To: client, Body: answer}}
	}}
	caller := agent[int, M]{fresh: func(model.ID) (int, []model.Message[M]) { return 0, []model.Message[M]{{To: 1, Body: request}} }}
	return model.System{
		Agents:     []model.Node{model.Of(node), model.Of(node), model.Named("hook", model.Of(caller))},
		Properties: []model.Property{model.EachAgent("it is small", func(_ model.ID, n int) error { return failIf(n > 2) })},
	}
}

func TestANodeAppliesNoViewToAnAnswer(t *testing.T) {
	inCents := outside
	inCents.Views = []scenario.View{{Field: "N", Value: func(p plain) int { return 100 * p.N }}}
	r := expect(t, rolling(t, calling(plain{}, plain{7}, 2), calling(plain{}, plain{700}, 2), inCents), "holds")
	if len(r.Caveats) != 2 || !strings.Contains(r.Caveats[0].Text, "misreads the answer plain") {
		t.Errorf("the caveats are %v, want one for each version", r.Caveats)
	}
}

// No node converts the call of its own client, so the tag must not turn both calls into empty ones.
func TestTheCallOfAStandInSkipsNoField(t *testing.T) {
	r := expect(t, rolling(t, twoCalls(plain{7}, plain{5}), twoCalls(optionalCents{700}, optionalCents{500}), outside), "holds")
	if !slices.ContainsFunc(r.Caveats, func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatOtherVersion }) {
		t.Errorf("the caveats are %v", r.Caveats)
	}
}

// twoCalls returns a node that counts its messages, and a client that sends two.
func twoCalls[M any](first, second M) model.System {
	node := agent[int, M]{receive: func(n int, _ model.Message[M]) (int, []model.Message[M]) { return n + 1, nil }}
	client := agent[int, M]{fresh: func(model.ID) (int, []model.Message[M]) {
		return 0, []model.Message[M]{{To: 1, Body: first}, {To: 1, Body: second}}
	}}
	return model.System{
		Agents:     []model.Node{model.Of(node), model.Named("hook", model.Of(client))},
		Properties: []model.Property{model.EachAgent("it is small", func(_ model.ID, n int) error { return failIf(n > 2) })},
	}
}

// The older stand-in cannot read the newer one's counter, and so would always answer 1.
func TestAViewRejectsAnOlderAnswer(t *testing.T) {
	older, newer := asking(plain{7}, plain{1}, func(p plain) int { return p.N }), asking(amount{7}, amount{7}, func(p amount) int { return p.Amount })
	viewed := outside
	viewed.Views = []scenario.View{{Field: "Amount", Value: func(p plain) int { return p.N }}}
	if r := expect(t, rolling(t, older, newer, viewed), "holds"); len(r.Caveats) != 1 || r.Caveats[0].Kind != explorer.CaveatOtherVersion {
		t.Errorf("the caveats are %v", r.Caveats)
	}
}

func TestAnAnswerPassesThroughTheNodeOfItsClient(t *testing.T) {
	for name, c := range map[string]struct {
		older, newer model.System
		caveat       string
	}{
		"the same node answers":  {calling(plain{}, plain{}, 1), calling(longer{}, longer{Fee: 1}, 1), ""},
		"the new field is zero":  {calling(plain{}, plain{}, 2), calling(longer{}, longer{}, 2), ""},
		"another node answers":   {calling(plain{}, plain{}, 2), calling(longer{}, longer{Fee: 1}, 2), "a node of the older version drops the answer longer"},
		"an optional field":      {calling(plain{}, plain{}, 2), calling(hinted{}, hinted{Fee: 1}, 2), "passes on only a part of the answer hinted"},
		"a field is removed":     {calling(longer{}, longer{Fee: 1}, 2), calling(plain{}, plain{}, 2), "a node of the newer version drops the answer longer"},
		"a new field in a call":  {calling(plain{}, plain{}, 1), calling(longer{Fee: 1}, longer{}, 1), ""},
		"a new kind of calls":    {knowing(calling[any](plain{}, plain{}, 1)), knowing(calling[any](amount{}, plain{}, 1)), "old agents ignore the message amount"},
		"a renamed kind of call": {calling[any](hello{}, plain{}, 1), calling[any](amount{}, plain{}, 1), ""},
	} {
		t.Run(name, func(t *testing.T) {
			for _, o := range []explorer.Options{{}, {Effort: 1}} {
				r, err := explorer.Explore(t.Context(), rolling(t, c.older, c.newer, outside), o)
				if err != nil {
					t.Fatal(err)
				}
				isRight := len(r.Caveats) == 0
				if c.caveat != "" {
					isRight = len(r.Caveats) == 1 && r.Caveats[0].Kind == explorer.CaveatOtherVersion && strings.Contains(r.Caveats[0].Text, c.caveat)
				}
				if r.Verdict != explorer.Holds || !isRight {
					t.Errorf("got %s with %v, want holds with %q", r.Verdict, r.Caveats, c.caveat)
				}
			}
		})
	}
}
