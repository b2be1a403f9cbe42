package cases

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

// These tests are about what a workload must wait for, and remember, before it ends an execution.

// indexed starts nodes whose servers are their indexes.
func indexed(w *sim.World, count int) *sim.Servers[int] {
	return sim.Start(w, count, func(n *sim.Node) (int, error) { return n.ID - 1, nil })
}

// inMap returns the workload of a correct store.
func inMap(values map[string]string) workload.KV[int] {
	return workload.KV[int]{
		Put: func(_ int, key, value string) error {
			values[key] = value
			return nil
		},
		Get: func(_ int, key string) (string, error) { return values[key], nil },
	}
}

func TestALateAcknowledgementCounts(t *testing.T) {
	o := only(0, 20)
	o.Recovery = time.Minute
	violates(t, o, "no write is lost", func(w *sim.World) {
		kv := inMap(nil)
		kv.Put = func(int, string, string) error {
			time.Sleep(30 * time.Second)
			return nil
		}
		kv.AddTo(indexed(w, 1))
	})
}

func TestAReadValueMustNotBeRejected(t *testing.T) {
	violates(t, only(0, 100), "no value is invented", func(w *sim.World) {
		values := map[string]string{}
		kv := inMap(values)
		kv.Put = func(_ int, key, value string) error {
			values[key] = value
			if key != "x" || strings.HasPrefix(value, "last") {
				return nil
			}
			time.Sleep(time.Second)
			delete(values, key)
			return workload.ErrRejected
		}
		kv.AddTo(indexed(w, 1))
	}, "although a get has returned its value")
}

func TestLogsMustNotFork(t *testing.T) {
	violates(t, only(0, 20), "no entry is lost", func(w *sim.World) {
		var logs [2][]string
		workload.Log[int]{
			Append: func(_ int, entry string) error {
				logs[1] = append(logs[1], entry)
				if len(logs[1]) == 2 {
					return errTimeout
				}
				logs[0] = append(logs[0], entry)
				return nil
			},
			Read: func(i int) ([]string, error) { return logs[i], nil },
		}.AddTo(indexed(w, 2))
	}, "although another read has returned it")
}

func TestTheLastWriteHidesNoDivergence(t *testing.T) {
	violates(t, only(0, 50), "replicas converge", func(w *sim.World) {
		copies := [2]map[string]string{{}, {}}
		kv := inMap(copies[0])
		kv.Put = func(_ int, key, value string) error {
			copies[0][key] = value
			if key != "x" {
				copies[1] = maps.Clone(copies[0])
			}
			return nil
		}
		nodes := indexed(w, 2)
		kv.AddTo(nodes)
		workload.Replicas[int]{
			Change: func(i, arg int) error { return kv.Put(i, "changed", fmt.Sprint(arg)) },
			State:  func(i int) (string, error) { return fmt.Sprint(copies[i]), nil },
		}.AddTo(nodes)
	})
}

func TestReplicasMustAcceptAChange(t *testing.T) {
	load := workload.Replicas[*mirror]{Change: func(*mirror, int) error { return errTimeout }, State: (*mirror).state}
	violates(t, only(0, 20), "writes succeed", onMirrors(load, ""))
}

func TestTheOnlyClientIsNotLost(t *testing.T) {
	o := only(sim.Crashes, 100)
	o.Lost = 1
	passes(t, o, func(w *sim.World) {
		indexed(w, 2)
		inMap(map[string]string{}).AddTo(indexed(w, 1))
	})
}

func TestARateLimitIsNoViolation(t *testing.T) {
	o := only(0, 20)
	o.Recovery = time.Minute
	passes(t, o, func(w *sim.World) {
		values, gets := map[string]string{}, 0
		kv := inMap(values)
		kv.Get = func(_ int, key string) (string, error) {
			gets++
			if gets%3 == 0 {
				return "", errTimeout
			}
			return values[key], nil
		}
		kv.AddTo(indexed(w, 1))
	})
}

// behindABalancer returns workloads whose reads choose one of five replicas at random. One of those lags by some time.
func behindABalancer(lag time.Duration) map[string]func(*sim.World) {
	return map[string]func(*sim.World){
		"no write is lost": func(w *sim.World) {
			fresh, stale := map[string]string{}, map[string]string{}
			workload.KV[int]{
				Put: func(_ int, key, value string) error {
					fresh[key] = value
					time.AfterFunc(lag, func() { stale[key] = fresh[key] })
					return nil
				},
				Get: func(_ int, key string) (string, error) { return rarely(stale, fresh)[key], nil },
			}.AddTo(indexed(w, 1))
		},
		"no entry is lost": func(w *sim.World) {
			var fresh, stale []string
			workload.Log[int]{
				Append: func(_ int, entry string) error {
					fresh = append(fresh, entry)
					time.AfterFunc(lag, func() { stale = fresh })
					return nil
				},
				Read: func(int) ([]string, error) { return rarely(stale, fresh), nil },
			}.AddTo(indexed(w, 1))
		},
		"replicas converge": func(w *sim.World) {
			var fresh, stale int
			workload.Replicas[int]{
				Change: func(int, int) error {
					fresh++
					time.AfterFunc(lag, func() { stale = fresh })
					return nil
				},
				State: func(int) (string, error) { return fmt.Sprint(rarely(stale, fresh)), nil },
			}.AddTo(indexed(w, 2))
		},
	}
}

func rarely[T any](rare, usual T) T {
	if rand.N(5) == 0 {
		return rare
	}
	return usual
}

func TestALuckyReadHidesNoEmptyReplica(t *testing.T) {
	o := only(0, 200)
	o.Recovery = time.Minute
	for property, setup := range behindABalancer(time.Hour) {
		t.Run(property+"/broken", func(t *testing.T) { violates(t, o, property, setup) })
	}
	for property, setup := range behindABalancer(10 * time.Second) {
		t.Run(property+"/slow", func(t *testing.T) { passes(t, o, setup) })
	}
}

func TestSlowReadsDoNotUseUpTheRecovery(t *testing.T) {
	o := only(0, 20)
	o.Recovery = time.Minute
	readingFor := func(d time.Duration) func(*sim.World) {
		return func(w *sim.World) {
			values := map[string]string{}
			kv := inMap(values)
			kv.Times = 40
			kv.Get = func(_ int, key string) (string, error) {
				time.Sleep(d)
				return values[key], nil
			}
			kv.AddTo(indexed(w, 3))
		}
	}
	t.Run("seconds", func(t *testing.T) { passes(t, o, readingFor(5*time.Second)) })
	t.Run("an hour", func(t *testing.T) { violates(t, o, "reads succeed", readingFor(time.Hour), "does not return") })
}

func TestAKeyMustNotStayLocked(t *testing.T) {
	violates(t, only(sim.Crashes, 300), "writes succeed", func(w *sim.World) {
		values, locked := map[string]string{}, map[string]bool{}
		kv := inMap(values)
		kv.Put = func(_ int, key, value string) error {
			if locked[key] {
				return workload.ErrRejected
			}
			locked[key] = true
			time.Sleep(100 * time.Millisecond)
			values[key] = value
			locked[key] = false
			return nil
		}
		kv.AddTo(indexed(w, 1))
	}, "crashes")
}

func TestTheLastWriteHasItsOwnRecovery(t *testing.T) {
	o := only(0, 20)
	o.Recovery = time.Minute
	passes(t, o, func(w *sim.World) {
		var visible []string
		workload.Log[int]{
			Append: func(_ int, entry string) error {
				time.AfterFunc(50*time.Second, func() { visible = append(visible, entry) })
				return nil
			},
			Read: func(int) ([]string, error) { return visible, nil },
		}.AddTo(indexed(w, 1))
	})
}
