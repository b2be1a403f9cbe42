package clientapi

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/runner/internal/port"
)

func TestAdmission(t *testing.T) { synctest.Test(t, testAdmission) }

func testAdmission(t *testing.T) {
	a := newAdmission(100, new(atomic.Int64))
	var leaves []func()
	isGet := false
	enter := func(times int, size int64, want error) {
		t.Helper()
		for range times {
			leave, err := a.enter(size, isGet)
			if !errors.Is(err, want) {
				t.Fatalf("a request of %d bytes, with %d others: %v", size, len(a.requests), err)
			}
			leaves = append(leaves, leave)
		}
	}
	enter(2, port.MaxBody, nil)
	enter(1, SmallRequest+1, port.ErrBusy)
	time.AfterFunc(port.AnswerTimeout/2, leaves[0])
	enter(1, port.MaxBody, nil)
	enter(maxUnanswered-2, 0, nil)
	enter(1, 0, port.ErrBusy)
	leaves[1]()
	a.stateBytes.Store(101)
	enter(1, SmallRequest+1, errFull)
	enter(1, SmallRequest, nil)

	a = newAdmission(0, new(atomic.Int64))
	a.stateBytes.Store(1 << 40)
	enter(1, port.MaxBody, nil)

	// Large answers limit the gets, but not the puts. Any key can be read, also from a full store.
	a = newAdmission(100, a.stateBytes)
	a.answered(port.MaxBody)
	isGet = true
	enter(maxReadingBytes/port.MaxBody, 5, nil)
	enter(1, 5, port.ErrBusy)
	enter(1, port.MaxHeader, nil)
	isGet = false
	enter(1, 5, nil)
}

// Large requests whose clients have hung up count towards the limits.
func TestAbandonedRequests(t *testing.T) {
	gone, hangUp := context.WithCancel(t.Context())
	hangUp()
	api := API{admission: newAdmission(0, new(atomic.Int64))}
	for size, want := range map[int]error{SmallRequest: context.Canceled, port.MaxBody: nil} {
		r := httptest.NewRequestWithContext(gone, "POST", "/put", strings.NewReader(strings.Repeat(" ", size)))
		if _, err := api.await(r, func(r *http.Request) (any, error) { return nil, r.Context().Err() }); !errors.Is(err, want) {
			t.Errorf("the wait for a request of %d bytes ends with %v", size, err)
		}
	}
}
