package redisdb

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb/internal/engine"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// rejection is a state of the server in which it answers some requests with this error, and does not execute them.
type rejection string

const (
	loading  rejection = "LOADING Redis is loading the dataset in memory"
	readOnly rejection = "READONLY You can't write against a read only replica."
)

func (r rejection) Error() string { return string(r) }

var errBreaksOff = errors.New("the reply breaks off")

// failures returns those that a server has besides the failures of every connection. Stored paths have their numbers, so
// add new ones at the end.
func failures() []service.Failure {
	return []service.Failure{
		{Err: loading, Before: true, Lasts: true, Applies: hasRequest(loading.rejects)},
		{Err: readOnly, Before: true, Lasts: true, Applies: hasRequest(readOnly.rejects)},
		{Err: errBreaksOff, After: true, Applies: hasRequest(func(request) bool { return true })},
	}
}

// hasRequest returns whether a call sends a request of some kind.
func hasRequest(isOfKind func(request) bool) func(name string, args []any) bool {
	return func(_ string, args []any) bool {
		return slices.ContainsFunc(args, func(arg any) bool {
			switch arg := arg.(type) {
			case request:
				return isOfKind(arg)
			case namedPipeline:
				return slices.ContainsFunc(arg.pipeline, isOfKind)
			}
			return false
		})
	}
}

func (r rejection) rejects(q request) bool {
	return slices.ContainsFunc(q.Commands, func(args []string) bool {
		switch {
		case r == loading:
			return args[0] != "WATCH" && !engine.RunsWhileLoading(args[0])
		case args[0] == "EVAL": // a replica runs a script until that writes
			return len(args) > 1 && slices.ContainsFunc(commandsIn(args[1]), func(name string) bool { return !engine.IsReadOnly(name) })
		}
		return !engine.IsReadOnly(args[0])
	})
}

// reply returns the reply to a rejected request. The commands of a transaction have been queued before the state began.
func (r rejection) reply(q request) resp.Value {
	if q.Multi {
		return resp.Errorf("EXECABORT Transaction discarded because of: %s", r)
	}
	return resp.Errorf("%s", r)
}

// conflict is a service.ErrConflict, with what paths say about it.
type conflict string

func (c conflict) Error() string        { return string(c) }
func (c conflict) Is(target error) bool { return target == service.ErrConflict }

const aborted conflict = "EXEC returns nil, because a watched key has changed"
