package fake

import (
	"errors"
	"testing"
)

func newList() (*Store, *Fake, *Data) {
	s := &Store{}
	f := &Fake{Name: "list", Start: &[]int{1}}
	return s, f, s.Start(f)
}

func TestNothingIsShared(t *testing.T) {
	s, f, start := newList()
	mine := []int{2}
	e, _ := s.Apply(&Request{Fake: f, Do: func(data any) (any, error) {
		list := data.(*[]int)
		(*list)[0] = 9
		*list = mine
		return mine, nil
	}}, "", start)
	mine[0] = 9
	if (*start.Value.(*[]int))[0] != 1 || (*e.Data.Value.(*[]int))[0] != 2 || e.Answer.Value.([]int)[0] != 2 {
		t.Errorf("before %v, after %v, answer %v", start.Value, e.Data.Value, e.Answer)
	}
}

func TestWaitUndoesChanges(t *testing.T) {
	s, f, start := newList()
	e, _ := s.Apply(&Request{Fake: f, Do: func(data any) (any, error) {
		*data.(*[]int) = nil
		return nil, ErrWait
	}}, "", start)
	if e != (Effect{Data: start}) {
		t.Errorf("the effect is %+v", e)
	}
}

func TestErrorsWithEqualTextsStayApart(t *testing.T) {
	s, f, start := newList()
	for _, want := range []error{errors.New("no"), errors.New("no")} {
		e, _ := s.Apply(&Request{Fake: f, Traits: Exact, Do: func(any) (any, error) { return nil, want }}, "", start)
		if e.Answer.Err != want || e.Data != start {
			t.Errorf("the effect is %+v", e)
		}
	}
}
