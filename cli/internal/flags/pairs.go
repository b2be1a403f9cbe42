package flags

import (
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/sys/shell"
)

// eachPair calls read for each value of a flag with a form such as KEY=VALUE. Only the optional keys can
// have an empty value.
func eachPair(c *command.Call, name, form string, optional []string, read func(key, value string) error) {
	each(c, name, func(text string) error {
		key, value, found := strings.Cut(text, "=")
		switch {
		case !found:
			return command.Usagef("--%s %s is not %s: it has no =", name, text, form)
		case key == "":
			return command.Usagef("--%s %s is not %s: there is no key before =", name, text, form)
		case value == "" && !slices.Contains(optional, key):
			return command.Usagef("--%s %s is not %s: there is no value after =", name, text, form)
		}
		warnOfJoinedPairs(c, name, text)
		return read(key, value)
	})
}

// The beginnings of another pair within a value: a separator, and a key.
var (
	nextID   = regexp.MustCompile(`[,; ]+(\d+)=`)
	nextName = regexp.MustCompile(`[,; ]+([^,;=]+)=`)
)

// warnOfJoinedPairs warns if the text of a KEY=VALUE flag looks like several pairs: 1=x,2=y. It is no
// error, because a value can be any text.
func warnOfJoinedPairs(c *command.Call, name, text string) {
	pairs := splitPairs(text)
	if len(pairs) < 2 {
		return
	}
	var words []string
	for _, pair := range pairs {
		words = append(words, "--"+name, pair)
	}
	c.Warnf("%s is read as one key with one value; you probably meant %s", shell.Line("--"+name, text), shell.Line(words...))
}

// splitPairs splits a text before each further key. If the first key is an ID, all must be.
func splitPairs(text string) (pairs []string) {
	key, value, _ := strings.Cut(text, "=")
	next := nextName
	if strings.Trim(key, "0123456789") == "" {
		next = nextID
	}
	for {
		at := next.FindStringSubmatchIndex(value)
		if at == nil {
			return append(pairs, key+"="+value)
		}
		pairs = append(pairs, key+"="+value[:at[0]])
		key, value = value[at[2]:at[3]], value[at[1]:]
	}
}
