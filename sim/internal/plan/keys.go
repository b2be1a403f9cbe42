package plan

import "github.com/caulk-go/caulk/internal/textfile"

// IgnoredKeys returns a warning for each key in the content of a file that Parse passes over.
func IgnoredKeys(content []byte) []string { return textfile.IgnoredKeys[stored](content) }
