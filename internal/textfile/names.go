package textfile

import "strings"

// PlainName returns the name of a file without what other systems, editors and downloads do to it: it is in lower case, and has no
// further ".txt". The name must not contain a folder.
func PlainName(name string) string { return strings.TrimSuffix(strings.ToLower(name), ".txt") }

// IsHidden reports whether a name is that of a file that users do not see, such as the "._" file in which macOS keeps the attributes
// of another one, or the swap file of an editor. The name must not contain a folder.
func IsHidden(name string) bool { return strings.HasPrefix(name, ".") }
