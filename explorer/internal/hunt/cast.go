package hunt

import (
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// role identifies an agent across the settings of a system. Its ID cannot: with one server less,
// each client has another.
type role struct {
	state reflect.Type
	name  string
	rank  int // among the agents with this type and name
}

func (r role) isLike(other role) bool { return r.state == other.state && r.name == other.name }

func rolesOf(sys *model.System) (roles []role) {
	for _, node := range sys.Agents {
		r := role{state: node.StateType(), name: node.Role()}
		for slices.Contains(roles, r) {
			r.rank++
		}
		roles = append(roles, r)
	}
	return roles
}

// cast says which agent plays each agent of a script. It is never modified.
type cast []model.ID

// The elements of a cast that are no agents.
const (
	undecided model.ID = 0
	nobody    model.ID = -1
)

func (c cast) with(part, player model.ID) cast {
	c = slices.Clone(c)
	c[part-1] = player
	return c
}

func (c cast) hash() (h uint64) {
	for _, player := range c {
		h = mix(h, uint64(player))
	}
	return h
}

// casting decides which agents of a system can play those of a script.
type casting struct{ ofScript, ofSystem []role }

// play returns the cast in which an agent has a part, and how far that is from the script: 1 if the
// agent has another rank, and 2 if it plays another part, too. The ID 0 needs no player.
func (x casting) play(c cast, part, player model.ID) (_ cast, distance int, isPossible bool) {
	if part == 0 || player == 0 {
		return c, 0, true
	}
	if c[part-1] != undecided {
		return c, 0, c[part-1] == player
	}
	was, is := x.ofScript[part-1], x.ofSystem[player-1]
	switch {
	case !was.isLike(is):
		return c, 0, false
	case slices.Contains(c, player):
		distance = 2
	case was.rank != is.rank:
		distance = 1
	}
	return c.with(part, player), distance, true
}
