package rafts

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

var options = sim.Options{Duration: 4 * time.Second, Recovery: 20 * time.Second, Effort: 4}

func TestUnsavedVote(t *testing.T) { sim.Check(t, options, cluster(UnsavedVote)) }
func TestUnlocked(t *testing.T)    { sim.Check(t, options, cluster(Unlocked)) }
func TestWrongMatch(t *testing.T)  { sim.Check(t, options, cluster(WrongMatch)) }
func TestNoSync(t *testing.T)      { sim.Check(t, options, cluster(NoSync)) }

// cluster checks the properties in figure 3 of the paper.
func cluster(bug Bug) func(*sim.World) {
	return func(w *sim.World) {
		peers := []string{"node1:7000", "node2:7000", "node3:7000"}
		var (
			nodes     [3]*Node
			disks     [3]State
			applied   [3]int // the last command
			leaders   = map[int]int{}
			committed = []Entry{{}}
			creators  = map[[2]int]int{} // the command at each index and term
		)
		for id := range peers {
			c := Config{ID: id, Peers: peers, File: "raft.log", Bug: bug}
			c.Elected = func(term int) {
				w.Note("leads in term %d", term)
				if other, ok := leaders[term]; ok {
					w.Fail("election safety", "node %d has also led in term %d", other+1, term)
				}
				leaders[term] = id
			}
			c.Saved = func(s State) {
				for i, e := range s.Log {
					if other, ok := creators[[2]int{i, e.Term}]; ok && other != e.Command {
						w.Fail("log matching", "stores %+v at index %d, where another log has command %d in that term", e, i, other)
					}
					creators[[2]int{i, e.Term}] = e.Command
				}
				disks[id] = s
				w.Cover(shape(disks))
			}
			c.Apply = func(i int, e Entry) {
				if i == len(committed) {
					committed = append(committed, e)
				}
				if committed[i] != e {
					w.Fail("state machine safety", "applies %+v at index %d, where %+v was applied", e, i, committed[i])
				}
				applied[id] = e.Command
			}
			w.Node(func(*sim.Node) {
				var err error
				nodes[id], err = Run(c)
				if err != nil {
					panic(err)
				}
			})
		}
		w.Action("start", 30, func(n *sim.Node, arg int) { nodes[n.ID-1].Start(arg) })
		w.Eventually("all apply a new command", func() error {
			if applied == [3]int{-1, -1, -1} {
				return nil
			}
			for _, n := range nodes {
				n.Start(-1)
			}
			return errors.New("some have not")
		})
	}
}

// shape describes the disks without their numbers: how the terms compare, how the logs end, and who has voted for whom.
func shape(disks [3]State) string {
	var terms []int
	for _, d := range disks {
		for _, e := range d.Log {
			terms = append(terms, e.Term)
		}
	}
	slices.SortFunc(terms, func(a, b int) int { return cmp.Compare(b, a) })
	terms = slices.Compact(terms)
	latest := max(disks[0].Term, disks[1].Term, disks[2].Term)
	var all []string
	for id, d := range disks {
		var ages []int
		for _, e := range d.Log {
			ages = append(ages, min(3, slices.Index(terms, e.Term)))
		}
		ages = slices.Compact(ages)
		all = append(all, fmt.Sprint(d.Term == latest, d.Vote == id, ages[max(0, len(ages)-3):]))
	}
	slices.Sort(all)
	return fmt.Sprint(all)
}
