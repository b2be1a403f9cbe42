package walk

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// messageLabel matches the kind, the sender, the receiver and the detail in the label of a move.
var messageLabel = regexp.MustCompile(`\{([^;]*);(\d*)->(\d+)(?:;(.*?))?\}( .*)?$`)

// InWords returns the label of a move as a part of a sentence: "Prepare n=1 from agent 1 to agent 3"
// for {Prepare;1->3;n=1}. A label without a message stays as it is.
func InWords(sys *model.System, label string) string {
	match := messageLabel.FindStringSubmatch(label)
	if match == nil {
		return label
	}
	kind, from, to, detail, rest := match[1], match[2], match[3], match[4], match[5]
	name := func(digits string) string {
		id, _ := strconv.Atoi(digits)
		return nameOf(sys, model.ID(id))
	}
	text := strings.TrimSuffix(label, match[0]) + strings.TrimSpace(kind+" "+detail)
	if from != "" {
		text += " from " + name(from)
	}
	return text + " to " + name(to) + rest
}
