// Package stores checks what go.etcd.io/bbolt and github.com/tidwall/wal keep in a power failure.
package stores

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/sim"
)

var options = sim.Options{Duration: 200 * time.Millisecond, Executions: 1000}

func TestBolt(t *testing.T) { sim.Check(t, options, store(bolt.Options{}, allCare)) }

func TestBoltWithoutSync(t *testing.T) {
	requireViolation(t, store(bolt.Options{NoSync: true}, allCare))
}

// A power failure while bbolt writes its first pages leaves a file that it cannot open. Its README says so.
func TestBoltCreatedInPlace(t *testing.T) {
	requireViolation(t, store(bolt.Options{}, care{syncsAtStart: true}))
}

func requireViolation(t *testing.T, setup func(*sim.World)) {
	r, err := sim.Explore(t, options, setup)
	if err != nil || r.Property == "" {
		t.Fatalf("nothing is found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

var bucket = []byte("keys")

// care is what a program must do itself, so that its database survives power failures.
type care struct{ createsAside, syncsAtStart bool }

var allCare = care{true, true}

func store(o bolt.Options, c care) func(*sim.World) {
	return func(w *sim.World) {
		var db *bolt.DB
		var acknowledged [][]byte
		w.Node(func(*sim.Node) {
			var err error
			if c.createsAside {
				err = create("data.db")
			}
			if err == nil {
				db, err = bolt.Open("data.db", 0o600, &o)
			}
			if err == nil && c.syncsAtStart {
				err = db.Sync()
			}
			if err != nil {
				panic(err) // a violation, unless the disk has failed
			}
			db.View(func(tx *bolt.Tx) error {
				for _, key := range acknowledged {
					if b := tx.Bucket(bucket); b == nil || b.Get(key) == nil {
						w.Fail("commits are durable", "the key %s is lost", key)
					}
				}
				return nil
			})
		})
		w.Action("put", 20, func(_ *sim.Node, arg int) {
			key := fmt.Append(nil, arg)
			err := db.Update(func(tx *bolt.Tx) error {
				b, err := tx.CreateBucketIfNotExists(bucket)
				if err != nil {
					return err
				}
				return b.Put(key, make([]byte, 20*arg))
			})
			if err != nil {
				panic(err) // after a failed sync, the next commit would overwrite pages that the last durable one needs
			}
			acknowledged = append(acknowledged, key)
		})
	}
}

// create makes a database under another name, unless it exists, and renames it when it is whole.
func create(name string) error {
	if _, err := os.Stat(name); err == nil {
		return syncFolder() // a crash can have come before that
	}
	os.Remove(name + ".new")
	db, err := bolt.Open(name+".new", 0o600, nil)
	if err != nil {
		return err
	}
	return errors.Join(db.Close(), os.Rename(name+".new", name), syncFolder())
}

func syncFolder() error {
	folder, err := os.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
