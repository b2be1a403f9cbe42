package search

import (
	"maps"
	"slices"
)

// addImages gives each step with a condition the activities of all its images under symmetry. If
// a stored state permits the step, the images of that state permit these. They belong to other
// agents, and the names of their actions and the kinds of their messages can contain IDs.
func (s *Search) addImages(activities map[step][]Activity) {
	if s.Symmetry == nil {
		return
	}
	images := s.imagesOfSteps()
	own := maps.Clone(activities)
	for x := range images { //tidy:unordered the activities are used as sets
		orbit, isInOrbit := []step{x}, map[step]bool{x: true}
		for i := 0; i < len(orbit); i++ {
			for image := range images[orbit[i]] { //tidy:unordered likewise
				if !isInOrbit[image] {
					isInOrbit[image] = true
					orbit = append(orbit, image)
					activities[x] = append(slices.Clip(activities[x]), own[image]...)
				}
			}
		}
	}
}

// imagesOfSteps returns, by step with a condition, those that one exchange makes of it.
func (s *Search) imagesOfSteps() map[step]map[step]bool {
	images := map[step]map[step]bool{}
	for a := range s.Sys.Agents {
		for i := range s.Sys.Agents[a].States {
			for _, tr := range s.Sys.Agents[a].States[i].Own {
				if !hasCondition(tr.Effect) {
					continue
				}
				x := step{a, tr.Effect}
				if images[x] == nil {
					images[x] = map[step]bool{}
				}
				for agent, effect := range s.Symmetry.ImagesOfOwn(a, uint32(i), tr) {
					images[x][step{agent, effect}] = true
				}
			}
		}
	}
	return images
}
