package stores

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/sim"
)

// A process crashes before it has synced a meta page. The next one reads that page, and reuses the pages of the commit before it.
// If the power fails then, the durable meta page refers to pages that were overwritten.
func TestBoltReopenedWithoutSync(t *testing.T) {
	o := options
	o.Without = sim.AllFaults &^ (sim.Crashes | sim.PowerFailures)
	o.Executions = 50_000
	r, err := sim.Explore(t, o, store(bolt.Options{}, care{createsAside: true}))
	if err != nil || !strings.Contains(r.Text, "crashes") || !strings.Contains(r.Text, "loses power") {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

// The same without caulk: the disk has the data pages of two more commits, but neither of their meta pages.
func TestBoltReopenedWithoutSimulation(t *testing.T) {
	name := filepath.Join(t.TempDir(), "data.db")
	update := func(change func(*bolt.Bucket) error) (content []byte, err error) {
		defer func() {
			p := recover()
			if p != nil {
				err = fmt.Errorf("panic: %v", p)
			}
		}()
		db, err := bolt.Open(name, 0o600, nil)
		if err != nil {
			return nil, err
		}
		defer db.Close()
		err = db.Update(func(tx *bolt.Tx) error {
			b, err := tx.CreateBucketIfNotExists(bucket)
			if err != nil {
				return err
			}
			return change(b)
		})
		content, readErr := os.ReadFile(name)
		return content, errors.Join(err, readErr)
	}
	var contents [][]byte // after each commit
	for i, size := range []int{10, 10, 5000} {
		content, err := update(func(b *bolt.Bucket) error { return b.Put(fmt.Append(nil, i), make([]byte, size)) })
		if err != nil {
			t.Fatal(err)
		}
		contents = append(contents, content)
	}
	for later, wantsLoss := range []bool{false, false, true} {
		copy(contents[later], contents[0][:2*os.Getpagesize()])
		err := os.WriteFile(name, contents[later], 0o600)
		if err != nil {
			t.Fatal(err)
		}
		_, err = update(func(b *bolt.Bucket) error {
			if b.Get([]byte("0")) == nil {
				return errors.New("the first commit is lost")
			}
			return nil
		})
		t.Logf("with the data pages of %d more commits: %v", later, err)
		if (err != nil) != wantsLoss {
			t.Error("this release behaves differently")
		}
	}
}
