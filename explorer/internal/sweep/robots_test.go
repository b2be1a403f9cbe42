package sweep

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// This file draws systems from tables, and has a reference that searches these tables state by state. It uses no code of caulk.

const (
	mostAgents = 4
	kinds      = 6 // of messages
)

// design is a system. Most steps lead to later states and send later kinds, so that it has rounds.
type design struct {
	robots    []*robot
	anonymous [kinds]bool
	budgets   [3]int // of budgetKinds; -1: no limit
	starts    int    // in the second one, agent 1 is started
}

var budgetKinds = [3]model.Budget{model.Timeouts, model.Restarts, model.Wipes}

type robot struct {
	design  *design
	chooser model.Chooser

	fresh, begin      reaction
	receive           [][kinds][mostAgents][]reaction // by state, kind and sender, the alternatives; none: it is not accepted
	own               [][2][]reaction                 // by state, for a timer and an input; at most one
	restart           []reaction                      // by state
	restarts, isWiped bool
	chooses           bool
	class             []int // by state
}

type reaction struct {
	next  int
	sends []sending
}

type sending struct{ to, kind int }

func draw(r *rand.Rand) *design {
	d := &design{starts: 1 + r.IntN(5)/4}
	for kind := range d.anonymous {
		d.anonymous[kind] = r.IntN(5) == 0
	}
	for i := range d.budgets {
		d.budgets[i] = r.IntN(4) - 1
	}
	agents := 2 + r.IntN(mostAgents-1)
	for range agents {
		d.robots = append(d.robots, drawRobot(r, d, agents))
	}
	return d
}

func drawRobot(r *rand.Rand, d *design, agents int) *robot {
	states, loudOneIn, classes := 3+r.IntN(5), 1+r.IntN(3), 1+r.IntN(4)
	roundOf := func(state int) int { return state * kinds / states }
	react := func(state int) reaction {
		does := reaction{next: min(states-1, state+r.IntN(3))}
		if r.IntN(12) == 0 {
			does.next = r.IntN(states)
		}
		for r.IntN(loudOneIn+1) == 0 {
			does.sends = append(does.sends, sending{r.IntN(agents), min(kinds-1, roundOf(state)+r.IntN(2))})
		}
		return does
	}
	bot := &robot{design: d, fresh: react(0), begin: react(0), restarts: r.IntN(3) == 0, isWiped: r.IntN(6) == 0, chooses: r.IntN(6) == 0}
	bot.receive, bot.own = make([][kinds][mostAgents][]reaction, states), make([][2][]reaction, states)
	for state := range states {
		for kind := range kinds {
			for from := range agents {
				does := &bot.receive[state][kind][from]
				isTimely := max(kind-roundOf(state), roundOf(state)-kind) <= 1 || r.IntN(10) == 0
				switch {
				case from > 0 && (d.anonymous[kind] || r.IntN(3) == 0):
					*does = bot.receive[state][kind][0]
				case !isTimely || r.IntN(3) == 0:
					*does = slices.Repeat([]reaction{{next: state}}, r.IntN(2))
				case bot.chooses:
					*does = []reaction{react(state), react(state)}
				default:
					*does = []reaction{react(state)}
				}
			}
		}
		for action := range bot.own[state] {
			if r.IntN(3+state) < 2-action {
				bot.own[state][action] = []reaction{react(state)}
			}
		}
		bot.restart = append(bot.restart, react(max(0, state-r.IntN(3))))
		bot.class = append(bot.class, []int{state * classes / states, r.IntN(classes)}[r.IntN(5)/4])
	}
	return bot
}

type (
	body     interface{ Kind() string }
	signed   struct{ Number int }
	unsigned struct{ signed }
	message  = model.Message[body]
)

func (b signed) Kind() string { return fmt.Sprint("kind", b.Number) }
func (unsigned) HidesSender() {}

var actionNames = [2]string{"timer", "input"}

func (bot *robot) do(does reaction) (next int, sent []message) {
	for _, s := range does.sends {
		var b body = signed{s.kind}
		if bot.design.anonymous[s.kind] {
			b = unsigned{signed{s.kind}}
		}
		sent = append(sent, message{To: model.ID(s.to + 1), Body: b})
	}
	return does.next, sent
}

func (bot *robot) reactions(state int, m message) []reaction {
	if b, isAnonymous := m.Body.(unsigned); isAnonymous {
		return bot.receive[state][b.Number][0]
	}
	return bot.receive[state][m.Body.(signed).Number][m.From-1]
}

func (bot *robot) Fresh(model.ID, []model.ID, int) (int, []message) { return bot.do(bot.fresh) }
func (bot *robot) Start(int, string) (int, []message)               { return bot.do(bot.begin) }
func (bot *robot) Accepts(state int, m message) bool                { return len(bot.reactions(state, m)) > 0 }
func (bot *robot) Persist(state int) int                            { return state }

func (bot *robot) Restart(_ model.ID, _ []model.ID, _, state int) (int, []message) {
	return bot.do(bot.restart[state])
}

func (bot *robot) Receive(state int, m message) (int, []message) {
	all := bot.reactions(state, m)
	if len(all) == 1 {
		return bot.do(all[0])
	}
	return bot.do(all[model.Choose(bot.chooser, 0, 1)])
}

func (bot *robot) Actions() (actions []model.Action[int, body]) {
	for i, kind := range []model.ActionKind{model.Timer, model.Input} {
		actions = append(actions, model.Action[int, body]{Name: actionNames[i], Kind: kind, Do: func(state int) (int, []message, bool) {
			if bot.own[state][i] == nil {
				return state, nil, false
			}
			next, sent := bot.do(bot.own[state][i][0])
			return next, sent, true
		}})
	}
	return actions
}

func (d *design) system() model.System {
	sys := model.System{Network: model.Set, Budgets: map[model.Budget]int{}}
	for a, bot := range d.robots {
		node := model.Of(bot)
		if bot.chooses {
			node = model.Choosing(func(c model.Chooser) model.Node {
				own := *bot
				own.chooser = c
				return model.Of(&own)
			})
		}
		sys.Agents = append(sys.Agents, node)
		if bot.restarts {
			sys.Restart = append(sys.Restart, model.ID(a+1))
		}
		if bot.isWiped {
			sys.Wipe = append(sys.Wipe, model.ID(a+1))
		}
	}
	for i, canHappen := range []bool{true, sys.Restart != nil, sys.Wipe != nil} {
		if canHappen && d.budgets[i] >= 0 {
			sys.Budgets[budgetKinds[i]] = d.budgets[i]
		}
	}
	if d.starts > 1 {
		sys.OtherStarts = []map[model.ID]string{{1: "x"}}
	}
	return sys
}

// world is a state of the reference. It remembers every sender.
type world struct {
	states  [mostAgents]int8
	inboxes [mostAgents]uint32 // a bit for each sender and kind
	budgets [3]int8
}

// truth is what the reference reaches.
type truth struct {
	vectors map[[mostAgents]int8]bool
	changes map[[3]int]bool          // the agent, and its states before and after
	done    map[search.Activity]bool // with the senders that a message shows
}

// reference returns nil if the system has more states than some number.
func (d *design) reference(most int) *truth {
	found := &truth{map[[mostAgents]int8]bool{}, map[[3]int]bool{}, map[search.Activity]bool{}}
	var sent [mostAgents][mostAgents][kinds]bool
	var acted [mostAgents][2]bool
	after := func(w world, a int, does reaction) world {
		w.states[a] = int8(does.next)
		for _, s := range does.sends {
			w.inboxes[s.to] |= 1 << (a*kinds + s.kind)
			sent[a][s.to][s.kind] = true
		}
		return w
	}
	var queue []world
	seen := map[world]bool{}
	add := func(w world) {
		if !seen[w] {
			seen[w] = true
			queue = append(queue, w)
			found.vectors[w.states] = true
		}
	}
	w := world{budgets: [3]int8{int8(d.budgets[0]), int8(d.budgets[1]), int8(d.budgets[2])}}
	for a, bot := range d.robots {
		w = after(w, a, bot.fresh)
	}
	add(w)
	if d.starts > 1 {
		add(after(w, 0, d.robots[0].begin))
	}
	for ; len(queue) > 0; queue = queue[1:] {
		if len(seen) > most {
			return nil
		}
		d.moves(queue[0], func(w world, a, action int, does reaction) {
			if before := int(w.states[a]); before != does.next {
				found.changes[[3]int{a, before, does.next}] = true
			}
			if action >= 0 {
				acted[a][action] = true
			}
			add(after(w, a, does))
		})
	}
	d.addActivities(found, &sent, &acted)
	return found
}

// moves calls visit for each reaction, with the state after it has spent its budget and lost its messages. action is -1 unless it is one.
func (d *design) moves(w world, visit func(w world, agent, action int, does reaction)) {
	for a, bot := range d.robots {
		state := w.states[a]
		for bit := range len(d.robots) * kinds {
			if w.inboxes[a]>>bit&1 == 0 {
				continue
			}
			for _, does := range bot.receive[state][bit%kinds][bit/kinds] {
				visit(w, a, -1, does)
			}
		}
		spend := func(w world, budget, action int, does reaction) {
			if w.budgets[budget] != 0 {
				w.budgets[budget] = max(-1, w.budgets[budget]-1)
				visit(w, a, action, does)
			}
		}
		for _, does := range bot.own[state][0] {
			spend(w, 0, 0, does)
		}
		for _, does := range bot.own[state][1] {
			visit(w, a, 1, does)
		}
		ended := w
		ended.inboxes[a] &^= (1<<kinds - 1) << (a * kinds)
		if bot.restarts {
			spend(ended, 1, -1, bot.restart[state])
		}
		if bot.isWiped {
			spend(ended, 2, -1, bot.fresh)
		}
	}
}

func (d *design) addActivities(found *truth, sent *[mostAgents][mostAgents][kinds]bool, acted *[mostAgents][2]bool) {
	for a, bot := range d.robots {
		for action, name := range actionNames {
			if acted[a][action] {
				found.done[search.Activity{Agent: model.ID(a + 1), Action: name}] = true
			}
		}
		for to := range d.robots {
			for kind, isSent := range sent[a][to] {
				sender, canBeLost := model.ID(a+1), to == a && (bot.restarts || bot.isWiped)
				if d.anonymous[kind] && !canBeLost {
					sender = 0
				}
				if isSent {
					found.done[search.Activity{Agent: sender, To: model.ID(to + 1), Kind: signed{kind}.Kind()}] = true
				}
			}
		}
	}
}
