package symmetry

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// Classes returns the classes of System.Symmetric, without the differences that the setting makes: agents stay in
// one class only if they have the same faults, starts and cuts, and the observer sees both or none. The classes are
// sorted, and those of one agent are left out. It returns an error if the declaration is missing or invalid.
func Classes(sys *model.System) (classes [][]model.ID, err error) {
	if err := checkDeclared(sys); err != nil {
		return nil, err
	}
	for _, declared := range sys.Symmetric {
		for rest := slices.Sorted(slices.Values(declared)); len(rest) > 1; {
			var class, others []model.ID
			for _, id := range rest {
				if isSettingSymmetric(sys, pair{int(rest[0] - 1), int(id - 1)}) {
					class = append(class, id)
				} else {
					others = append(others, id)
				}
			}
			if len(class) > 1 {
				classes = append(classes, class)
			}
			rest = others
		}
	}
	slices.SortFunc(classes, slices.Compare)
	return classes, nil
}

func checkDeclared(sys *model.System) error {
	if !slices.ContainsFunc(sys.Symmetric, func(class []model.ID) bool { return len(class) > 1 }) {
		return errors.New("the system has no interchangeable agents: name them in System.Symmetric, or search without symmetry")
	}
	named := map[model.ID]bool{}
	for _, class := range sys.Symmetric {
		for _, id := range class {
			if err := sys.Has(id); err != nil {
				return fmt.Errorf("System.Symmetric names agent %d: %w", id, err)
			}
			if named[id] {
				return fmt.Errorf("System.Symmetric names agent %d twice", id)
			}
			named[id] = true
			if why := mismatch(sys.Node(class[0]), sys.Node(id)); why != "" {
				return fmt.Errorf("agents %d and %d are not interchangeable: %s; %s", class[0], id, why, Cure)
			}
		}
	}
	return nil
}

// mismatch returns why the local states and countdowns of two agents cannot be exchanged, or "".
func mismatch(a, b model.Node) string {
	sameDuration := func(x, y model.NodeAction) bool { return x.Ticks == y.Ticks }
	switch {
	case a.StateType() != b.StateType():
		return fmt.Sprintf("their states have the types %s and %s", engine.StateName(a.StateType()), engine.StateName(b.StateType()))
	case !slices.EqualFunc(model.Countdowns(a), model.Countdowns(b), sameDuration):
		return "their countdowns have different durations"
	}
	return ""
}

// isSettingSymmetric reports whether an exchange leaves the setting as it is. This is an equivalence relation
// between agents, because (a c) is (a b)(b c)(a b).
func isSettingSymmetric(sys *model.System, p pair) bool {
	a, b := model.ID(p.a+1), model.ID(p.b+1)
	for _, k := range model.MoveKinds() {
		isOfSetting := k.Fault() || k == model.Notice
		if isOfSetting && k.Concerns(sys, a) != k.Concerns(sys, b) {
			return false
		}
	}
	if sys.Observer != nil && sys.Observer.Sees(a) != sys.Observer.Sees(b) {
		return false
	}
	starts := sys.AllStarts()
	for _, start := range starts {
		image := map[model.ID]string{}
		for id, value := range start { //tidy:unordered a map is built
			image[p.ofID(id)] = value
		}
		if !slices.ContainsFunc(starts, func(other map[model.ID]string) bool { return maps.Equal(other, image) }) {
			return false
		}
	}
	return len(sys.Cuts) == 0 || !slices.Contains(cutImages(sys.AllCuts(), p), -1)
}

// cutImages returns the index of the image of each cut, or -1 if it has none. Cuts are compared by their links. If
// several have the same, they keep their order.
func cutImages(cuts []model.Cut, p pair) []int {
	byLinks := map[string][]int{}
	for i, c := range cuts {
		key := linksOf(c, pair{})
		byLinks[key] = append(byLinks[key], i)
	}
	images := slices.Repeat([]int{-1}, len(cuts))
	for i, c := range cuts {
		key := linksOf(c, p)
		if same := byLinks[key]; len(same) > 0 {
			images[i], byLinks[key] = same[0], same[1:]
		}
	}
	return images
}

// linksOf returns a text that identifies the links of a cut after an exchange.
func linksOf(c model.Cut, p pair) string {
	sides := [2][]model.ID{slices.Clone(c.From), slices.Clone(c.To)}
	for _, side := range sides {
		for i, id := range side {
			side[i] = p.ofID(id)
		}
		slices.Sort(side)
	}
	if !c.OneWay {
		slices.SortFunc(sides[:], func(x, y []model.ID) int { return cmp.Compare(x[0], y[0]) })
	}
	return model.Cut{From: sides[0], To: sides[1], OneWay: c.OneWay}.String()
}

// cutDomain returns the images and roles of the values that a slot for a cut can have: 0, or its index plus 1.
func (g *tables) cutDomain() domain {
	cuts := g.sys.Model.AllCuts()
	d := domain{images: make([]uint32, (len(cuts)+1)*len(g.exchanges)), roles: make([][]role, len(cuts)+1)}
	for e, p := range g.exchanges {
		for i, image := range cutImages(cuts, p) {
			d.images[(i+1)*len(g.exchanges)+e] = uint32(image + 1)
		}
	}
	for i, c := range cuts {
		for a, class := range g.classOf {
			var degrees []byte // how many of its links are down, in each direction
			for _, other := range g.sys.Model.Population() {
				if c.Severs(model.ID(a+1), other) {
					degrees = append(degrees, '>')
				}
				if c.Severs(other, model.ID(a+1)) {
					degrees = append(degrees, '<')
				}
			}
			slices.Sort(degrees)
			if class >= 0 && degrees != nil {
				d.roles[i+1] = append(d.roles[i+1], role{a, hashOf(degrees) & otherBits})
			}
		}
	}
	return d
}
