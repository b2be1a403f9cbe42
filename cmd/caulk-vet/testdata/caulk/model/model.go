// Package model stands in for caulk's.
package model

type Counter int

func Always(name string, check func() error) int { return 0 }
