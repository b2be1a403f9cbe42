package command

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/model"
)

// argument is a word of the command line that is neither a flag nor the value of one.
type argument struct {
	text  string
	after *Flag  // the flag whose value is the word before; nil if there is none
	value string // of that flag
}

// setArguments compares the arguments with the command's ArgsUsage. If the command takes none, a single
// argument is the value of --algo.
func (c *Call) setArguments(arguments []argument) error {
	if i := slices.IndexFunc(arguments, c.isForFileFlag); i >= 0 {
		c.Default(c.command.FileFlag, arguments[i].text)
		arguments = slices.Delete(arguments, i, i+1)
	}
	names := strings.Fields(c.command.ArgsUsage)
	required := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name[0] == '[' })
	if len(arguments) < len(required) {
		return Usagef("%s needs %s", c.command.Name, printable.Enumerate(required, "and"))
	}
	most := len(names)
	takesAlgo := most == 0 && c.command.flag("algo") != nil && !c.IsSet("algo")
	if takesAlgo {
		most = 1
	}
	tooMany := len(arguments) > most && !strings.Contains(c.command.ArgsUsage, "...")
	if i := slices.IndexFunc(arguments, c.isSecondValue); i >= 0 && (tooMany || takesAlgo) {
		return c.unexpected(arguments[i])
	}
	if tooMany && takesAlgo && c.isAlgorithm(arguments[1]) && !c.isAlgorithm(arguments[0]) {
		return c.unexpected(arguments[0])
	}
	if tooMany {
		return c.unexpected(arguments[most])
	}
	c.Args = nil
	for _, a := range arguments {
		if takesAlgo {
			c.Default("algo", a.text)
		} else {
			c.Args = append(c.Args, a.text)
		}
	}
	return nil
}

func (c *Call) isForFileFlag(a argument) bool {
	if c.command.FileFlag == "" || c.IsSet(c.command.FileFlag) || c.isAlgorithm(a) {
		return false
	}
	info, err := os.Stat(a.text)
	if err != nil { // the command then says that the file is missing
		return strings.HasSuffix(a.text, ".json")
	}
	return !info.IsDir()
}

func (c *Call) isAlgorithm(a argument) bool {
	return slices.ContainsFunc(c.Algorithms, func(known model.Algorithm) bool { return known.Name == a.text })
}

// isSecondValue reports whether an argument looks like another value of the flag before it, as in
// --wipe 1 2 or --start 1=x 2=y.
func (c *Call) isSecondValue(a argument) bool {
	if a.after == nil || a.text == "" || c.isAlgorithm(a) {
		return false
	}
	return strings.Trim(a.text, "0123456789,") == "" || a.after.Repeatable && strings.ContainsAny(a.text, "=@")
}

func (c *Call) unexpected(a argument) error {
	hint := ""
	switch {
	case !c.isSecondValue(a):
	case a.after.Repeatable:
		hint = "repeat the flag: " + shell.Line("--"+a.after.Name, a.value, "--"+a.after.Name, a.text)
	case a.after.Value == AgentList:
		hint = fmt.Sprintf("separate agents by commas alone: --%s %s,%s", a.after.Name, strings.Trim(a.value, ","), strings.Trim(a.text, ","))
	default:
		hint = fmt.Sprintf("--%s takes one value", a.after.Name)
	}
	shown := a.text
	if strings.Contains(shown, "://") { // it can have a password
		shown = printable.URLs(shown)
	}
	return Hintf(hint, "%s: unexpected argument %q", c.command.Name, shown)
}
