package web

import (
	"bytes"
	"context"
	"fmt"

	"github.com/caulk-go/caulk/graphviz"
	"github.com/caulk-go/caulk/internal/harness/gotest"
	"github.com/caulk-go/caulk/trace"
)

// fileRequest asks for a file to download.
type fileRequest struct {
	diagramRequest
	As   string // path, test, or for the diagram dot or svg
	Expr string // for a test: see Config.Test
}

type fileAnswer struct{ Name, Type, Content string }

func (s *server) file(ctx context.Context, q fileRequest) (*fileAnswer, error) {
	p, err := s.locate(ctx, q.pathRequest)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	switch q.As {
	case "path":
		err = trace.Write(&b, p.path())
		return &fileAnswer{p.sys.Name + "-path.json", "application/json", b.String()}, err
	case "test":
		source, err := s.Test(&p.sys, p.path(), q.Expr)
		return &fileAnswer{gotest.NameOf(source), "text/plain", string(source)}, err
	case "dot", "svg":
		d, ways, err := p.diagram(ctx, q.diagramRequest)
		if err != nil {
			return nil, err
		}
		if ways != nil {
			d.Note = "This is the part around the state that the page showed. The flag --dot of explore writes the whole diagram. " + d.Note
		}
		if q.As == "dot" {
			err = graphviz.DOT(&b, d)
			return &fileAnswer{p.sys.Name + ".dot", "text/vnd.graphviz", b.String()}, err
		}
		err = graphviz.SVG(ctx, &b, d)
		return &fileAnswer{p.sys.Name + ".svg", "image/svg+xml", b.String()}, err
	}
	return nil, fmt.Errorf("field As must be path, test, dot or svg, not %q", q.As)
}
