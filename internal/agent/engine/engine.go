// Package engine has the types that package model shares with caulk's searches and nodes. No model needs them.
package engine

import (
	"fmt"
	"reflect"
)

// Timing is what a step does to the countdowns of its agent. Bit i stands for element i of model.Countdowns.
type Timing struct {
	Started uint16 // they begin at their full duration
	Stopped uint16 // they do not run after the step
}

// Then returns the timing of this step, followed at once by another.
func (t Timing) Then(next Timing) Timing {
	return Timing{Started: t.Started&^next.Stopped | next.Started, Stopped: t.Stopped&^next.Started | next.Stopped}
}

// FairnessClass identifies a class of moves. It is comparable.
type FairnessClass struct {
	Fairness int // index in model.System.Fairness; -1 for a default class
	Name     any // a string, or for a default class the argument of model.System.FairnessClasses
	Strong   bool
}

// Bound marks a state that is valid only in this process, such as the key of an object in
// memory. Such states cannot be written to files.
type Bound interface {
	// OfThisProcess describes the state, such as "the address of a cache".
	OfThisProcess() string

	// Of names the type of the object that the state refers to, such as "cache".
	Of() string
}

// StateName returns the name of an agent's state type, or of the object that a Bound state
// refers to.
func StateName(t reflect.Type) string {
	if state, bound := reflect.Zero(t).Interface().(Bound); bound {
		return state.Of()
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Name() == "" {
		return t.String()
	}
	return t.Name()
}

// Named returns the element of a list that has a name, such as one of model.MoveKinds.
func Named[T fmt.Stringer](all []T, name string) (named T, exists bool) {
	for _, element := range all {
		if element.String() == name {
			return element, true
		}
	}
	return named, false
}
