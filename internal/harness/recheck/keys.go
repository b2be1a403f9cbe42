package recheck

import (
	"encoding/json"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// pathFile has the keys that trace.Read reads in a path file.
type pathFile struct {
	Schema string `json:"schema"`
	trace.Setting
	Property string              `json:"property"`
	LoopFrom *int                `json:"loop_from"`
	Start    map[model.ID]string `json:"start"`
	Path     []trace.Step        `json:"path"`
}

// IgnoredKeys returns a warning for each key that trace.Read passes over in a text, although it may be meant for the
// replay. A misspelt key changes the setting, and so perhaps the verdict.
func IgnoredKeys(text []byte) []string {
	var head struct{ Schema string }
	_ = json.Unmarshal(text, &head) // a list of labels has no schema
	switch head.Schema {
	case trace.Schema:
		return textfile.IgnoredKeys[pathFile](text)
	case explorer.Schema:
		return textfile.IgnoredKeys[explorer.Report](text)
	}
	return textfile.IgnoredKeys[any](text)
}
