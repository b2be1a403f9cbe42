package services

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// zone has the plans for an endpoint, and which of them is applied.
type zone struct {
	Addresses map[int]string
	Applied   int
}

type dns struct{ *service.Fake[zone] }

func (d dns) Applied(ctx context.Context) (int, error) {
	return service.Call(ctx, d.Fake, "Applied", func(z *zone) (int, error) { return z.Applied, nil })
}

func (d dns) Apply(ctx context.Context, plan int) error {
	return service.Do(ctx, d.Fake, "Apply", func(z *zone) error { z.Applied = plan; return nil }, plan)
}

func (d dns) ApplyIfNewer(ctx context.Context, plan int) error {
	return service.Do(ctx, d.Fake, "ApplyIfNewer", func(z *zone) error { z.Applied = max(z.Applied, plan); return nil }, plan)
}

func (d dns) DeleteBefore(ctx context.Context, plan int) error {
	return service.Do(ctx, d.Fake, "DeleteBefore", func(z *zone) error {
		maps.DeleteFunc(z.Addresses, func(p int, _ string) bool { return p < plan })
		return nil
	}, plan)
}

func TestEmptyRecord(t *testing.T) {
	longtest.Require(t)
	compare(t, "the endpoint has no address", func(mended bool) service.Test[Enactor] {
		dns := dns{service.NewFake("dns", zone{map[int]string{1: "10.0.0.1", 2: "10.0.0.2", 3: "10.0.0.3"}, 1})}
		enact := func(plan int) service.Job[Enactor] {
			return job(fmt.Sprint("enactor of plan ", plan), 1, mended,
				func(ctx context.Context, e Enactor) error { return e.EnactLate(ctx, plan) },
				func(ctx context.Context, e Enactor) error { return e.Enact(ctx, plan) })
		}
		return service.Test[Enactor]{
			New:   func(testing.TB) Enactor { return Enactor{dns} },
			Fakes: []service.AnyFake{dns},
			Jobs:  []service.Job[Enactor]{enact(2), enact(3)},
			Properties: []model.Property{model.Always("the endpoint has an address", func(v model.View) error {
				if z := dns.In(v); z.Addresses[z.Applied] == "" {
					return errors.New("the endpoint has no address")
				}
				return nil
			})},
		}
	})
}

// redis is a connection to a cache: the answers that nobody has read yet.
type redis struct{ *service.Fake[[]Titles] }

func (r redis) Ask(ctx context.Context, user string) error {
	return service.Do(ctx, r.Fake, "Ask", func(answers *[]Titles) error {
		*answers = append(*answers, Titles{user, "chats of " + user})
		return nil
	}, user)
}

func (r redis) Answer(ctx context.Context) (Titles, error) {
	return service.Call(ctx, r.Fake, "Answer", func(answers *[]Titles) (next Titles, err error) {
		if len(*answers) == 0 {
			return next, service.ErrWait
		}
		next, *answers = (*answers)[0], (*answers)[1:]
		return next, nil
	})
}

type page struct {
	*service.Fake[map[string]Titles]
}

func (p page) Show(ctx context.Context, user string, t Titles) error {
	return service.Do(ctx, p.Fake, "Show", func(shown *map[string]Titles) error { (*shown)[user] = t; return nil }, user, t)
}

func TestMixedUpAnswers(t *testing.T) {
	longtest.Require(t)
	compare(t, "bob sees the chats of ann", func(mended bool) service.Test[Sidebar] {
		redis, page := redis{service.NewFake("redis", []Titles{})}, page{service.NewFake("page", map[string]Titles{})}
		return service.Test[Sidebar]{
			New:   func(testing.TB) Sidebar { return Sidebar{redis, page} },
			Fakes: []service.AnyFake{redis, page},
			Jobs: []service.Job[Sidebar]{job("worker", 1, mended,
				func(ctx context.Context, s Sidebar) error { return s.ServeNext(ctx, "ann", "bob") },
				func(ctx context.Context, s Sidebar) error { return s.Serve(ctx, "ann", "bob") })},
			Properties: []model.Property{model.Always("everybody sees their own chats", func(v model.View) error {
				for _, user := range []string{"ann", "bob"} {
					if t := page.In(v)[user]; t.User != "" && t.User != user {
						return fmt.Errorf("%s sees the %s", user, t.Text)
					}
				}
				return nil
			})},
		}
	})
}
