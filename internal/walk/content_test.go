package walk

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

type (
	payload []byte
	verb    string
	amount  int
)

func (v verb) Kind() string { return string(v) }

func TestBodiesWithoutFieldsShowTheirContent(t *testing.T) {
	for want, body := range map[string]any{
		`"ping"`:                            "ping",
		`"a\nb\xff"`:                        []byte("a\nb\xff"),
		`payload "pong"`:                    payload("pong"),
		`commit`:                            verb("commit"),
		`7`:                                 7,
		`amount 7`:                          amount(7),
		`nil`:                               nil,
		`"` + strings.Repeat("x", 58) + "…": strings.Repeat("x", 1000),
	} {
		if got := messageText(body); got != want {
			t.Errorf("%#v is shown as %s, not as %s", body, got, want)
		}
	}
}

type grant struct {
	Node  int
	Lease struct{ Seq int }
}

func (grant) Kind() string { return "Lease" }

func TestFieldsDoNotRepeatTheKind(t *testing.T) {
	if got := messageText(grant{Node: 3, Lease: struct{ Seq int }{1}}); got != "Lease Node 3, Seq 1" {
		t.Error(got)
	}
}

func messageText(body any) string {
	return WordsOf(&model.System{}).textOf(model.Message[any]{Body: body})
}

func TestALongValueIsShortenedToItsChange(t *testing.T) {
	long, kept := strings.Repeat("é", 70), strings.Repeat("é", 12)
	for _, c := range []struct{ old, now, want string }{
		{"[1, 2]", "[1, 3]", "[1, 2] → [1, 3]"},
		{long + "1" + long, long + "2" + long, "…" + kept + "1" + kept + "… → …" + kept + "2" + kept + "…"},
		{long, long + "é", "…" + kept + " → …" + kept + "é"},
		{"1" + long + "1", "2" + long + "2", "1" + long + "1 → 2" + long + "2"},
	} {
		if got := transition(c.old, c.now); got != c.want {
			t.Errorf("the change is %s, want %s", got, c.want)
		}
	}
}

func TestLabelsInWords(t *testing.T) {
	for label, want := range map[string]string{
		"{Prepare;1->3;n={1}}":     "Prepare n={1} from agent 1 to agent 3",
		"Drop {Vote;->2}":          "Drop Vote to agent 2",
		"{Ask;2->1;k} chooses {1}": "Ask k from agent 2 to agent 1 chooses {1}",
		"Wipe 3":                   "Wipe 3",
	} {
		if got := InWords(&model.System{}, label); got != want {
			t.Errorf("%s is %q, want %q", label, got, want)
		}
	}
}
