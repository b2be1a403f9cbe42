package fair

import "slices"

// owed contains the classes that a loop must still serve to be fair: weak classes that are enabled or postponed
// in all of its states so far, and enabled in one; and strong classes that are enabled in any of them.
type owed struct {
	left    int     // number of owed classes
	classes []int32 // the owed classes, and some that were served or disabled since
	latent  []int32 // the weak classes that were postponed in all states so far
	strong  []bool  // by class
	owes    []bool  // by class
	served  []int64 // by class: the last loop that served it
	enabled []int64 // by class: the value of round when it was last enabled or postponed

	canGrow      bool // a later state of a loop can add a class: some are strong, or postponed
	anyPostponed bool // in a state that the search has visited
	begun        bool // the loop has at least one state
	loop, round  int64
}

func newOwed(strong []bool) owed {
	n := len(strong)
	return owed{strong: strong, canGrow: slices.Contains(strong, true), owes: make([]bool, n), served: make([]int64, n), enabled: make([]int64, n)}
}

// begin starts a loop without states.
func (o *owed) begin() {
	for _, class := range o.classes {
		o.owes[class] = false
	}
	o.classes, o.latent, o.left, o.begun = o.classes[:0], o.latent[:0], 0, false
	o.loop++
}

// visit adds a state with these moves to the loop.
func (o *owed) visit(moves []Move) {
	if o.begun && o.left == 0 && !o.canGrow {
		return
	}
	o.markEnabled(moves)
	o.classes = slices.DeleteFunc(o.classes, func(class int32) bool {
		o.owes[class] = o.owes[class] && !o.isDisabledWeak(class)
		return !o.owes[class]
	})
	o.latent = slices.DeleteFunc(o.latent, o.isDisabledWeak)
	for _, m := range moves {
		for _, class := range m.Classes {
			if !o.owes[class] && (!o.begun || o.strong[class] || slices.Contains(o.latent, class)) && o.served[class] != o.loop {
				o.owes[class] = true
				o.classes = append(o.classes, class)
			}
		}
		if !o.begun {
			o.latent = append(o.latent, m.Postponed...)
		}
	}
	o.left, o.begun = len(o.classes), true
}

// isDisabledWeak reports whether a class is weak, and neither enabled nor postponed in the state last passed to markEnabled.
func (o *owed) isDisabledWeak(class int32) bool {
	return !o.strong[class] && o.enabled[class] != o.round
}

// serve adds a move to the loop.
func (o *owed) serve(m Move) {
	for _, class := range m.Classes {
		o.served[class] = o.loop
		if o.owes[class] {
			o.owes[class] = false
			o.left--
		}
	}
}

// weak reports whether the loop owes a weak class.
func (o *owed) weak() bool {
	return slices.ContainsFunc(o.classes, func(class int32) bool { return o.owes[class] && !o.strong[class] })
}

// due reports whether a move serves a class that the loop owes.
func (o *owed) due(m Move) bool {
	return slices.ContainsFunc(m.Classes, func(class int32) bool { return o.owes[class] })
}

// settles returns by how many classes a move to a state with these moves would reduce the debt.
func (o *owed) settles(m Move, moves []Move) (n int) {
	o.markEnabled(moves)
	for _, class := range o.classes {
		if o.owes[class] && (slices.Contains(m.Classes, class) || o.isDisabledWeak(class)) {
			n++
		}
	}
	return n
}

func (o *owed) markEnabled(moves []Move) {
	o.round++
	for _, m := range moves {
		for _, class := range m.Classes {
			o.enabled[class] = o.round
		}
		for _, class := range m.Postponed {
			o.enabled[class] = o.round
		}
	}
}
