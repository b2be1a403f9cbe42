package service

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/service/internal/replay"
)

// mustWait is the Err of an answer if the call has returned ErrWait.
const mustWait = "wait"

// answerOf converts the results of a fake's function. An error need not be a plain value: it is
// stored in world.errors, so that errors.Is works.
func answerOf[A any](w *world, value A, err error) replay.Answer {
	if errors.Is(err, ErrWait) {
		return replay.Answer{Err: mustWait}
	}
	a := replay.Answer{Value: encode(w.types, "an answer", value), Text: "ok", Conflict: errors.Is(err, ErrConflict)}
	s, hasText := any(value).(fmt.Stringer)
	switch {
	case err != nil:
		a.Text, a.Err = "error: "+err.Error(), fmt.Sprintf("%T: %s", err, err.Error())
		w.errors.LoadOrStore(a.Err, err)
	case hasText:
		a.Text = s.String()
	case any(value) != any(struct{}{}):
		a.Text = canonical.Abridge(value, true)
	}
	return a
}

// encode encodes a plain value. The encodings are equal if and only if the values are.
func encode[T any](types *canonical.Types, what string, v T) string {
	b, err := codecOf[T](types, what).Append(nil, v)
	if err != nil {
		panic(fmt.Sprintf("service: %s: %v", what, err))
	}
	return string(b)
}

// decode decodes a value. An empty text is the zero value.
func decode[T any](types *canonical.Types, text string) (v T) {
	if text != "" {
		v, _ = codecOf[T](types, "a value").MustDecode(text).(T) // a nil interface is the zero T
	}
	return v
}

func codecOf[T any](types *canonical.Types, what string) *canonical.Codec {
	codec, err := types.Codec(reflect.TypeFor[T]())
	if err != nil {
		panic("service: " + what + ": " + err.Error())
	}
	return codec
}
