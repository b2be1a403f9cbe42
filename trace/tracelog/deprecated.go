package tracelog

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/caulk-go/caulk/model"
)

// The limits of a new Writer.
//
// Deprecated: Use the fields FileBytes and Files of the Writer.
const (
	DefaultFileBytes = defaultFileBytes
	DefaultFiles     = defaultFiles
)

// CrashName returns the name of an agent's crash log.
//
// Deprecated: Nodes write no crash logs. The trace ends with a [Panic]; see [Name].
func CrashName(agent model.ID) string { return fmt.Sprintf("agent-%d.crash.jsonl", agent) }

// WriteLine writes a line of a trace.
//
// Deprecated: Use [Writer.Write], or a json.Encoder.
func WriteLine(w io.Writer, l Line) error { return json.NewEncoder(w).Encode(l) }
