package command

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/textfile"
)

// Call is one call of a command, with its flags and arguments. A flag that the command does not
// have is never set.
//
// Code that reads flags records mistakes in the Call, and continues. A command first reads its
// flags, and must check Err before it acts on them.
type Call struct {
	Program
	Context context.Context
	Args    []string
	Status  int // the exit status

	command *Command            // nil until it is known
	values  map[string][]string // of the flags that are set
	err     error
	warned  []string
}

// CommandName returns the name of the command that runs.
func (c *Call) CommandName() string { return c.command.Name }

// Err returns the first error that was recorded.
func (c *Call) Err() error { return c.err }

// Check records an error, which can be nil. It reports whether there has been none so far.
func (c *Call) Check(err error) bool {
	c.err = cmp.Or(c.err, err)
	return c.err == nil
}

// Failf records a usage error.
func (c *Call) Failf(format string, args ...any) { c.Check(Usagef(format, args...)) }

// Warnf writes a warning to standard error, unless it has written the same before.
func (c *Call) Warnf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !slices.Contains(c.warned, text) {
		c.warned = append(c.warned, text)
		c.Logf("warning: %s", text)
	}
}

// WarnOfFile writes warnings about a file.
func (c *Call) WarnOfFile(name string, warnings []string) {
	for _, text := range warnings {
		c.Warnf("%s: %s", name, text)
	}
}

// Arg returns the first argument, or "".
func (c *Call) Arg() string {
	if len(c.Args) == 0 {
		return ""
	}
	return c.Args[0]
}

// Has reports whether the command has a flag.
func (c *Call) Has(name string) bool { return c.command.flag(name) != nil }

// IsSet reports whether one of the flags is set.
func (c *Call) IsSet(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return c.values[name] != nil })
}

// Bool reports whether a flag without a value is on.
func (c *Call) Bool(name string) bool {
	on, _ := strconv.ParseBool(c.String(name))
	return on
}

// String returns the value of a flag, or "" if it is repeatable or not set.
func (c *Call) String(name string) string {
	if !c.IsSet(name) || c.command.flag(name).Repeatable {
		return ""
	}
	return c.values[name][0]
}

// Strings returns all values of a flag, which need not be repeatable.
func (c *Call) Strings(name string) []string { return c.values[name] }

// Default sets a flag, unless it is set or the value is empty.
func (c *Call) Default(name, value string) {
	if c.Has(name) && !c.IsSet(name) && value != "" {
		c.add(c.command.flag(name), value)
	}
}

// Add gives a repeatable flag one more value, if the command has that flag.
func (c *Call) Add(name, value string) {
	if c.Has(name) {
		c.add(c.command.flag(name), value)
	}
}

func (c *Call) add(f *Flag, value string) {
	if f.Repeatable {
		value = strings.TrimSpace(value)
	}
	c.values[f.Name] = append(c.values[f.Name], value)
}

// Words returns those flags of the groups that are set, as words of a command line that Parse reads
// as the same values. Only the names of the flags matter.
func (c *Call) Words(groups ...[]Flag) (words []string) {
	for _, named := range slices.Concat(groups...) {
		f := c.command.flag(named.Name)
		for _, value := range c.Strings(named.Name) {
			switch {
			case f.isBool():
				if c.Bool(f.Name) {
					words = append(words, "--"+f.Name)
				}
			case strings.HasPrefix(value, "-") && value != "-": // as a word of its own, it could be read as a flag
				words = append(words, "--"+f.Name+"="+value)
			default:
				words = append(words, "--"+f.Name, value)
			}
		}
	}
	return words
}

// ReadConfig sets the flags that a JSON file contains, unless the command line sets them.
func (c *Call) ReadConfig(name string) error {
	text, err := textfile.Read(name, textfile.Config)
	if err != nil {
		return err
	}
	var settings map[string]json.RawMessage
	if err := textfile.Unmarshal(text, &settings); err != nil {
		return fmt.Errorf("%s is not a JSON object: %w", name, err)
	}
	c.WarnOfFile(name, textfile.IgnoredKeys[any](text))
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		flag := c.command.flag(key)
		if flag == nil || key == "config" {
			return fmt.Errorf("%s: there is no flag %q%s", name, key, didYouMean("", key, c.command.flagNames()))
		}
		if c.IsSet(key) {
			continue
		}
		var values []json.RawMessage
		isList := json.Unmarshal(settings[key], &values) == nil && values != nil
		if !isList {
			values = []json.RawMessage{settings[key]}
		} else if !flag.Repeatable {
			return fmt.Errorf("%s: %q is a list, but --%s takes one value", name, key, key)
		}
		for _, v := range values {
			text := valueText(v)
			if text == "" {
				return fmt.Errorf("%s: %q must be a string that is not empty, a number, true or false", name, key)
			}
			if _, err := strconv.ParseBool(text); err != nil && flag.isBool() {
				return fmt.Errorf("%s: %q must be true or false", name, key)
			}
			c.add(flag, text)
		}
	}
	return nil
}

// valueText returns a JSON value as the value of a flag, or "" if it cannot be one.
func valueText(raw json.RawMessage) string {
	var value any
	if json.Unmarshal(raw, &value) != nil {
		return ""
	}
	switch v := value.(type) {
	case float64:
		if _, err := strconv.ParseUint(string(raw), 10, 64); err == nil { // a float64 would round a large seed
			return string(raw)
		}
		return strconv.FormatFloat(v, 'f', -1, 64)
	case string, bool:
		return fmt.Sprint(v)
	}
	return ""
}
