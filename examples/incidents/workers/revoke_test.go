// Source: e2b-dev/infra 3324, a review. An invalidation waits five seconds for the lock of a cache entry, and then deletes without it.
// A slower refresh then stores the revoked key again.

package workers

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const revokeSchema = `
CREATE TABLE api_keys (hash text PRIMARY KEY, team text NOT NULL);
INSERT INTO api_keys VALUES ('k1', 'blue');`

var (
	unlock        = redis.NewScript(`if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0`)
	errUnknownKey = errors.New("unknown key")
	errLocked     = errors.New("the entry is locked")
)

type keys struct {
	db    *pgxpool.Pool
	redis *redis.Client
	fixed bool
}

func (k *keys) lock(ctx context.Context, hash string) (release func(), err error) {
	token := uuid.NewString()
	release = func() { unlock.Run(context.WithoutCancel(ctx), k.redis, []string{"lock:" + hash}, token) }
	for deadline := time.Now().Add(5 * time.Second); time.Now().Before(deadline); time.Sleep(700 * time.Millisecond) {
		if ok, err := k.redis.SetNX(ctx, "lock:"+hash, token, time.Minute).Result(); ok || err != nil {
			return release, err
		}
	}
	return func() {}, errLocked
}

func (k *keys) Team(ctx context.Context, hash string) (string, error) {
	switch team, err := k.redis.Get(ctx, "auth:"+hash).Result(); {
	case err == nil && team == "-":
		return "", errUnknownKey
	case err == nil:
		return team, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	release, lockErr := k.lock(ctx, hash)
	defer release()
	var team string
	if err := k.db.QueryRow(ctx, `SELECT team FROM api_keys WHERE hash = $1`, hash).Scan(&team); errors.Is(err, pgx.ErrNoRows) {
		return "", errUnknownKey
	} else if err != nil {
		return "", err
	}
	switch {
	case lockErr != nil:
	case k.fixed:
		k.redis.SetNX(ctx, "auth:"+hash, team, 5*time.Minute)
	default:
		k.redis.Set(ctx, "auth:"+hash, team, 5*time.Minute)
	}
	return team, nil
}

func (k *keys) Revoke(ctx context.Context, hash string) error {
	if _, err := k.db.Exec(ctx, `DELETE FROM api_keys WHERE hash = $1`, hash); err != nil {
		return err
	}
	if k.fixed {
		return k.redis.Set(ctx, "auth:"+hash, "-", 0).Err()
	}
	release, err := k.lock(ctx, hash)
	defer release()
	if err != nil && !errors.Is(err, errLocked) {
		return err
	}
	return k.redis.Del(ctx, "auth:"+hash).Err()
}

func revokeTest(fixed bool) service.Test[*keys] {
	db, cache := pgdb.New("db", revokeSchema), redisdb.New("redis")
	return service.Test[*keys]{
		New:   func(t testing.TB) *keys { return &keys{db.Pool(t), redisClient(t, cache), fixed} },
		Fakes: []service.AnyFake{db, cache},
		Jobs: []service.Job[*keys]{
			{Name: "request", Do: func(ctx context.Context, k *keys) error {
				if _, err := k.Team(ctx, "k1"); !errors.Is(err, errUnknownKey) {
					return err
				}
				return nil
			}},
			{Name: "revoke", Do: func(ctx context.Context, k *keys) error { return k.Revoke(ctx, "k1") }},
			{Name: "later request", After: []string{"revoke"}, Do: func(ctx context.Context, k *keys) error {
				switch _, err := k.Team(ctx, "k1"); {
				case err == nil:
					return service.Reject("a revoked key is accepted")
				case !errors.Is(err, errUnknownKey):
					return err
				}
				return nil
			}},
		},
		Effort:     1,
		Properties: []model.Property{model.AtEnd("revoked", db.Returns(`SELECT count(*) FROM api_keys`, 0))},
	}
}

func TestRevokeBroken(t *testing.T) { wantViolation(t, "no response is rejected", revokeTest(false)) }
func TestRevokeFixed(t *testing.T)  { service.Check(t, revokeTest(true)) }
