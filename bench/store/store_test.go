package main

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// Failed puts count neither in the rate nor in the times.
func TestFigures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r result
		load{clients: 3, nodes: 3, size: 10}.run(func(node int, _, value string) error {
			<-time.After([]time.Duration{10, 20, 100}[node] * time.Millisecond)
			if node == 2 || len(value) != 10 {
				return errors.New("refused")
			}
			return nil
		}, time.Second, &r)
		r.cpu = 300 * time.Millisecond
		if got := r.String(); got != "150 | 10 | 10.0 | 20.0 | 2.00" {
			t.Errorf("the figures are %s", got)
		}
	})
}
