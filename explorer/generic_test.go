package explorer_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

type generic struct{}

func (generic) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (generic) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }
func (generic) Actions[M any]() []model.Action[int, M]                          { return nil }

type embedsGeneric struct{ generic }

type onlyGeneric struct{}

func (onlyGeneric) Halted[S any](S) bool { return true }

type embedsPointer struct {
	*onlyGeneric
	hidesGeneric
}

// hidesGeneric has a method that caulk can call.
type hidesGeneric struct{ generic }

func (g hidesGeneric) Actions() []model.Action[int, int] { return g.generic.Actions[int]() }

func TestAGenericMethodIsAnError(t *testing.T) {
	for i, agent := range []model.Node{model.Of(generic{}), model.Of(&generic{}), model.Named("outer", model.Of(embedsGeneric{})), model.Of(embedsPointer{}), model.Of(hidesGeneric{})} {
		_, err := explorer.Explore(t.Context(), model.System{Agents: []model.Node{agent}}, explorer.Options{})
		if isRefused := strings.Contains(text(err), "has type parameters"); isRefused != (i < 4) {
			t.Errorf("agent %d: the error is %v", i, err)
		}
	}
}
