// Package stores checks what go.etcd.io/bbolt and github.com/tidwall/wal keep in a power failure.
package stores

import (
	"errors"
	"os"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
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
		servers := sim.Start(w, 1, func(*sim.Node) (*bolt.DB, error) { return open(o, c) })
		workload.KV[*bolt.DB]{Put: put, Get: get, Delete: remove, Times: 20, Padding: 3000}.AddTo(servers)
	}
}

func open(o bolt.Options, c care) (*bolt.DB, error) {
	if c.createsAside {
		if err := create("data.db"); err != nil {
			return nil, err
		}
	}
	db, err := bolt.Open("data.db", 0o600, &o)
	if err == nil && c.syncsAtStart {
		err = db.Sync()
	}
	return db, err
}

func get(db *bolt.DB, key string) (value string, err error) {
	err = db.View(func(tx *bolt.Tx) error {
		if b := tx.Bucket(bucket); b != nil {
			value = string(b.Get([]byte(key)))
		}
		return nil
	})
	return value, err
}

func put(db *bolt.DB, key, value string) error {
	mustUpdate(db, func(b *bolt.Bucket) error { return b.Put([]byte(key), []byte(value)) })
	return nil
}

func remove(db *bolt.DB, key string) error {
	mustUpdate(db, func(b *bolt.Bucket) error { return b.Delete([]byte(key)) })
	return nil
}

func mustUpdate(db *bolt.DB, change func(*bolt.Bucket) error) {
	err := db.Update(func(tx *bolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists(bucket)
		if err != nil {
			return err
		}
		return change(b)
	})
	if err != nil {
		panic(err) // after a failed sync, the next commit would overwrite pages that the last durable one needs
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
