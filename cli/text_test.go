package cli

import (
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kballard/go-shellquote"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// markup is what terminals, Markdown, Mermaid, HTML, XML, DOT and Go interpret. If its newline survives, a line begins with forged.
const (
	markup = "\x1b[2J\x1b]0;title\a\u009b\u202e\ufeff\r<script>alert(1)</script>]]>$$x$$%%{init: {}}%%```*[a](b)*@all\"\\'\n" + forged
	forged = "FORGED"
)

type (
	markedAgent struct{}
	markedState struct {
		Count int
		Text  string
	}
	markedBody struct{ Text string }
)

func (markedBody) Kind() string { return "kind" + markup }

func (markedAgent) Role() string { return "role" + markup }

func (markedAgent) Label(s markedState) string { return strings.Repeat("I", s.Count) + markup }

func (markedAgent) Fresh(model.ID, []model.ID, int) (markedState, []model.Message[markedBody]) {
	return markedState{}, nil
}

func (markedAgent) Start(s markedState, value string) (markedState, []model.Message[markedBody]) {
	return markedState{Text: value}, nil
}

func (markedAgent) Receive(s markedState, m model.Message[markedBody]) (markedState, []model.Message[markedBody]) {
	return markedState{2, m.Body.Text}, nil
}

func (markedAgent) Actions() []model.Action[markedState, markedBody] {
	send := func(s markedState) (markedState, []model.Message[markedBody], bool) {
		m := model.Message[markedBody]{To: 2, Body: markedBody{markup}}
		return markedState{Count: 1}, []model.Message[markedBody]{m, m}, s.Count == 0 && s.Text != ""
	}
	return []model.Action[markedState, markedBody]{{Name: "action" + markup, Do: send}}
}

// marked returns algorithms with markup in every text: one that is violated, and one that holds.
func marked() []model.Algorithm {
	algorithm := func(name string, most int) model.Algorithm {
		bounded := model.Always("always"+markup, func(v model.View) error {
			if model.StateOf[markedState](v, 2).Count > most {
				return errors.New("reason" + strings.ReplaceAll(markup, "\n", "")) // further lines are details
			}
			return nil
		})
		bounded.Doc = "doc" + strings.ReplaceAll(markup, "\n", "")
		return model.Algorithm{
			Name: name + markup, Subject: markup, Summary: bounded.Doc, Doc: bounded.Doc, Source: bounded.Doc, Bug: bounded.Doc, Twins: []string{markup},
			Agents: 2, Starts: map[model.ID]string{1: markup}, Params: []model.Param{{Name: "param" + markup, Doc: bounded.Doc, Max: 1}},
			Make: func(model.Config) model.System {
				return model.System{Agents: []model.Node{model.Of(markedAgent{}), model.Of(markedAgent{})}, Properties: []model.Property{bounded}}
			},
		}
	}
	return []model.Algorithm{algorithm("bad", 1), algorithm("good", 2)}
}

var (
	controlCode = regexp.MustCompile(`[^\P{C}\n\t]`)
	forgedLine  = regexp.MustCompile(`(?m)^(caulk: )?\s*` + forged)
)

func checkIsText(t *testing.T, what, text string) {
	t.Helper()
	for line := range strings.Lines(text) {
		if controlCode.MatchString(line) || forgedLine.MatchString(line) {
			t.Errorf("%s has the line %q", what, line)
			return
		}
	}
}

func TestUsersTextCannotControlTheTerminal(t *testing.T) {
	t.Chdir(t.TempDir())
	names := strings.NewReplacer("BAD", shellquote.Join("bad"+markup), "GOOD", shellquote.Join("good"+markup), "MARKUP", shellquote.Join(markup))
	for _, c := range []struct {
		line   string
		status int
	}{
		{"help", 0}, {"help explore", 0}, {"algos", 0}, {"algos --all", 0}, {"algos BAD", 0},
		{"explore BAD --json bad.json", 1}, {"explore BAD --verbose --cover --keep-going", 1}, {"explore BAD --quiet --sequence - --wipe 1 --depth 0", 0},
		{"explore GOOD --verbose --cover --faults", 0}, {"explore GOOD --max-states 1 --checkpoint saved", 3}, {"explore BAD --effort 1", 1},
		{"list BAD", 0}, {"diff GOOD BAD", 1}, {"diff BAD GOOD", 0},
		{"replay bad.json", 1}, {"replay bad.json --verbose", 1}, {"replay bad.json --algo GOOD", 0}, {"replay bad.json --start 2=x", 125},
		{"test BAD --expr all --package p", 0}, {"test GOOD --expr all --package p", 0},
		{"explore MARKUP", 2}, {"explore BAD --property MARKUP", 2}, {"explore BAD --param p=1", 2}, {"explore BAD --wipe MARKUP", 2},
		{"explore BAD --resume saved", 2},
	} {
		out, errs, status := runLine(t, marked(), "caulk "+names.Replace(c.line))
		if status != c.status {
			t.Errorf("%s: status %d: %q", c.line, status, errs)
		}
		checkIsText(t, c.line, out+errs)
	}
}

func TestUsersTextIsNoMarkupInFiles(t *testing.T) {
	folder := t.TempDir()
	outputs := [][2]string{{"markdown", "md"}, {"junit", "xml"}, {"sequence", "mmd"}, {"sequence", "txt"}, {"sequence", "svg"}, {"dot", "dot"}}
	if longtest.Enabled() { // Graphviz takes long to start
		outputs = append(outputs, [2]string{"svg", "svg"}, [2]string{"html", "html"})
	}
	for _, o := range outputs {
		name := filepath.Join(folder, o[0]+"."+o[1])
		_, errs, status := runLine(t, marked(), shellquote.Join("caulk", "explore", "bad"+markup, "--"+o[0], name))
		content, err := os.ReadFile(name)
		if err != nil || status != command.StatusViolated {
			t.Fatalf("--%s: status %d, %v, %s", o[0], status, err, errs)
		}
		text := string(content)
		if o[1] != "html" { // its data is JSON
			checkIsText(t, name, text)
		}
		switch o[1] {
		case "md":
			checkMarkdown(t, text)
		case "mmd":
			checkMermaid(t, text)
		case "xml", "svg":
			checkXML(t, name, text)
		case "html":
			if strings.Contains(text, "<script>alert") {
				t.Error("the page has the user's script")
			}
		}
	}
}

func checkMarkdown(t *testing.T, text string) {
	parts := regexp.MustCompile("(?s)\\A## caulk: ```` ([^\n]*) ```` violated\n\n````\n(.*)\n````\n\n```mermaid\n(.*)```\n\\z").FindStringSubmatch(text)
	if parts == nil || strings.Contains(parts[1]+parts[2], "````") || !strings.Contains(parts[2], "```*[a](b)*") {
		t.Fatalf("not all of the user's text is in code:\n%s", text)
	}
	checkMermaid(t, parts[3])
}

func checkMermaid(t *testing.T, text string) {
	for _, code := range []string{"$$", "%%", "<script", "`"} {
		if strings.Contains(text, code) {
			t.Errorf("the Mermaid diagram has %s:\n%s", code, text)
		}
	}
}

func checkXML(t *testing.T, name, text string) {
	d := xml.NewDecoder(strings.NewReader(text))
	for {
		token, err := d.Token()
		if err == io.EOF {
			return
		}
		if element, ok := token.(xml.StartElement); err != nil || ok && element.Name.Local == "script" {
			t.Fatalf("%s: %v, at %v", name, err, token)
		}
	}
}
