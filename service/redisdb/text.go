package redisdb

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/redisdb/internal/engine"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
	"github.com/caulk-go/caulk/service/redisdb/internal/script"
)

// String returns the text in paths, which follows the request's name.
func (q request) String() string {
	var texts []string
	for _, args := range q.Commands {
		texts = append(texts, commandText(args))
	}
	text := strings.Join(texts, "; ")
	if q.DB != 0 {
		text += fmt.Sprintf(" (in database %d)", q.DB)
	}
	return strings.TrimSpace(strings.TrimPrefix(text, q.name()))
}

var calledInScript = regexp.MustCompile(`redis\.p?call\s*\(\s*["'](\w+)`)

// commandsIn returns the names of the commands that a script mentions, each once.
func commandsIn(source string) (names []string) {
	for _, match := range calledInScript.FindAllStringSubmatch(source, -1) {
		name := strings.ToUpper(match[1])
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// commandText shows a script as the commands that it mentions.
func commandText(args []string) string {
	words := []string{args[0]}
	args = args[1:]
	if (words[0] == "EVAL" || words[0] == "EVAL_RO") && len(args) >= 2 {
		words = append(words, "{"+strings.Join(commandsIn(args[0]), " ")+"}")
		args = args[2:]
	}
	return strings.Join(append(words, quoteAll(args)...), " ")
}

func quoteAll(words []string) (quoted []string) {
	for _, word := range words {
		quoted = append(quoted, resp.Quote(word))
	}
	return quoted
}

func (p pipeline) String() string {
	var texts []string
	for _, q := range p {
		texts = append(texts, strings.TrimSpace(q.name()+" "+q.String()))
	}
	return strings.Join(texts, " | ")
}

func (r result) String() string { return script.WithoutOrigin(r.reply.String()) }

func (p progress) String() string { return script.WithoutOrigin(fmt.Sprint(p.replies)) }

// shownKey is a key on pages and in diagrams.
type shownKey struct{ Type, Value, Expires string }

func show(d Data) any {
	keys := map[string]shownKey{}
	for _, name := range d.content.Names() {
		k := d.content.Keys[name]
		shown := shownKey{Type: k.Type, Value: strings.Join(quoteAll(k.Items), " ")}
		if k.Stream != nil {
			shown.Value = streamText(k.Stream)
		}
		if k.Expires != 0 {
			shown.Expires = time.UnixMilli(k.Expires).UTC().Format("2006-01-02 15:04:05.000")
		}
		if name.DB != 0 {
			name.Key += fmt.Sprintf(" (in database %d)", name.DB)
		}
		keys[name.Key] = shown
	}
	return keys
}

func streamText(s *engine.Stream) string {
	var parts []string
	for _, e := range s.Entries {
		parts = append(parts, fmt.Sprint(e.ID, quoteAll(e.Fields)))
	}
	for _, g := range s.Groups {
		parts = append(parts, fmt.Sprintf("group %s at %s", g.Name, g.LastID))
		for _, p := range g.Pending {
			parts = append(parts, fmt.Sprintf("%s pending for %s", p.ID, p.Consumer))
		}
	}
	return strings.Join(parts, ", ")
}
