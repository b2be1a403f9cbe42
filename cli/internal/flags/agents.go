package flags

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// agentList reads "all", or IDs, names and roles that are separated by commas.
func agentList(text string, s *model.System) ([]model.ID, error) {
	if text == "all" {
		return s.Population(), nil
	}
	var list []model.ID
	for _, word := range strings.Split(text, ",") {
		ids, err := agentsCalled(word, s)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			if slices.Contains(list, id) {
				return nil, fmt.Errorf("%s is named twice", s.NameOf(id))
			}
			list = append(list, id)
		}
	}
	return list, nil
}

// agentID reads the ID or the name of one agent.
func agentID(text string, s *model.System) (model.ID, error) {
	ids, err := agentsCalled(text, s)
	if err != nil {
		return 0, err
	}
	if len(ids) > 1 {
		return 0, fmt.Errorf("%d agents have the role %q: name one of them, such as %d or %q", len(ids), text, ids[0], s.NameOf(ids[0]))
	}
	return ids[0], nil
}

// agentsCalled returns the agents for which a word stands, and at least one. A number is always an ID. A name can leave out the
// space before its number, which a shell would need in quotes.
func agentsCalled(word string, s *model.System) (ids []model.ID, err error) {
	if n, err := wholeNumber(word, 0, math.MaxInt32); err == nil {
		return []model.ID{model.ID(n)}, s.Has(model.ID(n))
	}
	for _, isCalled := range []func(id model.ID) bool{
		func(id model.ID) bool { return s.Node(id).Role() == word },
		func(id model.ID) bool { return s.NameOf(id) == word },
		func(id model.ID) bool { return fmt.Sprintf("%s%d", s.Node(id).Role(), id) == word },
	} {
		ids = slices.DeleteFunc(s.Population(), func(id model.ID) bool { return !isCalled(id) })
		if len(ids) > 0 && word != "" {
			return ids, nil
		}
	}
	return nil, fmt.Errorf("%q is not an agent: %w%s", word, s.Has(0), rolesClause(s)) // no agent is 0, so the error lists all IDs
}

// rolesClause lists the roles of a system, if it has any.
func rolesClause(s *model.System) string {
	var roles []string
	for _, n := range s.Agents {
		if quoted := fmt.Sprintf("%.60q", n.Role()); n.Role() != "" && !slices.Contains(roles, quoted) {
			roles = append(roles, quoted)
		}
	}
	if len(roles) == 0 {
		return ""
	}
	return ", or " + printable.Enumerate(roles, "and") + " by role"
}
