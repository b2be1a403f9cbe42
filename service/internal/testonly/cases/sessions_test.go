package cases

import (
	"context"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// underLock returns two requests that do something while they hold the lock of a server.
func underLock(kv lineServer, do func(context.Context, lineClient) error) jobs {
	j := request("run", func(ctx context.Context) error {
		c := kv.dialSession(ctx)
		defer c.Close()
		if _, err := c.do("lock"); err != nil {
			return err
		}
		return do(ctx, c)
	})
	j.Times = 2
	return jobs{j}
}

// takeOwnership returns a test in which each request becomes the owner if there is none, by two steps under a lock.
func takeOwnership(kv lineServer, owners service.Table[string, string], onItsSession bool) plain {
	return plain{Fakes: fakes{kv, owners}, Faults: oneTimeout,
		Jobs: underLock(kv, func(ctx context.Context, c lineClient) error {
			get := func() (string, error) { return owners.Get(ctx, "owner") }
			set := func() error { return owners.Put(ctx, "owner", "taken") }
			if onItsSession {
				get = func() (string, error) { return c.do("get owner") }
				set = func() error {
					_, err := c.do("set owner taken")
					return err
				}
			}
			owner, err := get()
			if owner != "" || err != nil {
				return err
			}
			if _, err := owners.Get(ctx, "price"); err != nil { // the session is idle here in both variants
				return err
			}
			service.Respond(ctx, "owner")
			return set()
		}),
		Properties: always("one owner", func(v model.View) bool {
			isOwner := func(job string) bool {
				return service.ResultOf(v, job).OK() && service.ResultOf(v, job).Response != nil
			}
			return !isOwner("run #1") || !isOwner("run #2")
		}),
	}
}

func newOwners() service.Table[string, string] {
	return service.NewTable("owners", map[string]string{"owner": "", "price": "1"})
}

// The lock of a session guards what is done on that session, and nothing else.
func TestSessionIsLostUnderItsLock(t *testing.T) {
	twins(t, "one owner", func(fixed bool) plain { return takeOwnership(newLineServer(lineData{}), newOwners(), fixed) })
}

func TestSessionIsKept(t *testing.T) {
	kv := newLineServer(lineData{})
	kv.KeepSessions()
	verdict := expect(t, "", takeOwnership(kv, newOwners(), false))
	if !strings.Contains(verdict, "a server that ends a session") {
		t.Error("the verdict does not name the lost session")
	}
}

// A reset ends a session, even if its client never closes the connection.
func TestSessionEndsWithAReset(t *testing.T) {
	kv := newLineServer(lineData{})
	holds(t, plain{Fakes: fakes{kv}, Faults: oneTimeout,
		Jobs: jobs{job("write", func(ctx context.Context) error {
			c := kv.dialSession(ctx)
			_, err := c.do("lock")
			if err == nil || isTimeout(err) {
				c.Close()
			}
			return err
		})},
		Properties: atEnd("free", func(v model.View) bool { return kv.In(v).Holder == "" }),
	})
}
