// Package goflags reads the flags that a user has set for the go command in GOFLAGS.
package goflags

import "strings"

// Split returns the flags in a value of GOFLAGS, as the go command finds them: a flag can be in
// quotes as a whole, and there are no escapes.
func Split(text string) (flags []string) {
	for text = strings.TrimSpace(text); text != ""; text = strings.TrimSpace(text) {
		flag := strings.Fields(text)[0]
		if text[0] == '"' || text[0] == '\'' {
			flag, text, _ = strings.Cut(text[1:], text[:1])
		} else {
			text = text[len(flag):]
		}
		flags = append(flags, flag)
	}
	return flags
}

// Values returns each value that GOFLAGS gives to the flag with a name, such as "tags", in order.
func Values(text, name string) (values []string) {
	for _, flag := range Split(text) {
		value, isNamed := strings.CutPrefix(strings.TrimLeft(flag, "-"), name+"=")
		if isNamed {
			values = append(values, value)
		}
	}
	return values
}
