// Package former keeps the deprecated fields and functions of the algorithms working.
package former

import "github.com/caulk-go/caulk/model"

// Fields sets the deprecated fields of the algorithms in a list, and returns it.
func Fields(list []model.Algorithm) []model.Algorithm {
	for i := range list {
		list[i] = list[i].WithFormerNames()
	}
	return list
}

// Algorithm returns an algorithm of a list, with its deprecated fields. It panics if there is none
// with this name.
func Algorithm(list []model.Algorithm, name string) model.Algorithm {
	a, err := model.FindAlgorithm(list, name)
	if err != nil {
		panic(err)
	}
	return a.WithFormerNames()
}

// Algorithms is Algorithm for several names.
func Algorithms(list []model.Algorithm, names ...string) []model.Algorithm {
	var found []model.Algorithm
	for _, name := range names {
		found = append(found, Algorithm(list, name))
	}
	return found
}
