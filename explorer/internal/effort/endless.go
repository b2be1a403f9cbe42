package effort

// EndlessWork is the work for a system in which a search breadth first has turned out to be endless.
const EndlessWork = Unit / 4

// EndlessSchedule returns the turns for such a system. Most of the work goes to the proof on a set. That needs the first
// and the last, which test the properties in the system itself, and reach its sometimes properties.
func EndlessSchedule() []Turn {
	return []Turn{{AsAsked, 1.0 / 30}, {Symbolically, 1.0 / 2}, {OnSet, 3.0 / 4}, {Hunt, 1}}
}
