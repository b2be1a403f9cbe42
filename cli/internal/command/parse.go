package command

import (
	"slices"
	"strconv"
	"strings"

	urfave "github.com/urfave/cli/v2"
	"github.com/xrash/smetrics"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// run calls a command. --help, anywhere, shows its help instead.
func (c *Call) run(name string, args []string) error {
	switch {
	case isHelp(name):
		name = helpName
	case name == "--version" || name == "-version":
		name = versionName
	case strings.HasPrefix(name, "-"):
		return Usagef("the command must come before %s: %s COMMAND %s", name, c.Invocation, name)
	}
	if WantsHelp(args) {
		name, args = helpName, c.helpArguments(name, args)
	}
	command, err := find(c.Commands, name)
	if err != nil {
		return err
	}
	if command.Verbatim {
		args = append([]string{"--"}, args...)
	}
	if err := c.Parse(command, args); err != nil {
		return err
	}
	return command.Action(c)
}

// helpArguments returns the arguments of help for a command line with a help flag: the command, and the
// word after that flag if it is a topic.
func (c *Call) helpArguments(name string, args []string) []string {
	rest := args[slices.IndexFunc(args, isHelp)+1:]
	command, err := find(c.Commands, name)
	if err != nil || len(rest) == 0 {
		return []string{name}
	}
	if _, err := command.topic(c.Program, rest[0]); err != nil {
		return []string{name}
	}
	return []string{name, rest[0]}
}

// Parse reads the flags and arguments of a command. If it takes no arguments, a single argument is
// the value of --algo.
func (c *Call) Parse(command *Command, args []string) error {
	c.command = command
	flags, arguments, err := separateFlags(command, args, c.Algorithms)
	if err != nil {
		return err
	}
	app := &urfave.App{
		HideHelp:                  true,
		DisableSliceFlagSeparator: true, // a start value may contain a comma
		Action: func(values *urfave.Context) error {
			c.values = values
			return c.setArguments(arguments)
		},
	}
	for _, f := range command.Flags {
		switch {
		case f.isBool():
			app.Flags = append(app.Flags, &urfave.BoolFlag{Name: f.Name})
		case f.Repeatable:
			app.Flags = append(app.Flags, &urfave.StringSliceFlag{Name: f.Name})
		default: // also numbers, because urfave/cli reads 010 as 8
			app.Flags = append(app.Flags, &urfave.StringFlag{Name: f.Name, EnvVars: f.EnvVars})
		}
	}
	return app.Run(append([]string{c.Name}, flags...))
}

func isHelp(arg string) bool { return arg == "--help" || arg == "-help" || arg == "-h" }

// WantsHelp reports whether a help flag comes before any "--".
func WantsHelp(args []string) bool {
	i := slices.IndexFunc(args, func(arg string) bool { return arg == "--" || isHelp(arg) })
	return i >= 0 && args[i] != "--"
}

// separateFlags separates flags from arguments, and writes them as --name=value, the only form that
// urfave/cli parses without surprises. So flags can be anywhere, and a value can start with a dash.
// Unlike urfave/cli, it rejects repeated flags, empty values and missing values. After "--" there are
// only arguments; "-" alone is an argument.
func separateFlags(command *Command, args []string, algorithms []model.Algorithm) (flags []string, arguments []argument, err error) {
	seen := map[string]bool{}
	var next argument // what is known of the next word, if it is an argument
	for len(args) > 0 {
		arg := args[0]
		args = args[1:]
		word := argument{arg, next.after, next.value}
		next = argument{}
		if arg == "--" {
			for _, text := range args {
				arguments = append(arguments, argument{text: text})
			}
			break
		}
		if arg == "-" || !strings.HasPrefix(arg, "-") {
			arguments = append(arguments, word)
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(arg, "-"), "-"), "=")
		flag := command.flag(name)
		if flag == nil {
			if !hasValue && len(args) > 0 {
				value = args[0]
			}
			return nil, nil, unknownFlag(command, name, value, algorithms)
		}
		if seen[name] && !flag.Repeatable {
			return nil, nil, Usagef("--%s is given twice", name)
		}
		seen[name] = true
		if flag.isBool() {
			if hasValue {
				return nil, nil, Usagef("--%s takes no value, but %q is given", name, value)
			}
			flags = append(flags, "--"+name)
			continue
		}
		switch {
		case hasValue:
		case len(args) > 0 && !isFlag(command, args[0]) && strings.HasPrefix(args[0], flag.Prefix):
			value, args = args[0], args[1:]
		default:
			value = flag.Implied
		}
		if value == "" {
			return nil, nil, Usagef("--%s needs a value", name)
		}
		flags = append(flags, "--"+name+"="+value)
		next = argument{after: flag, value: value}
	}
	return flags, arguments, nil
}

// unknownFlag returns the error for a flag that a command lacks. value is the word that follows it.
func unknownFlag(command *Command, name, value string, algorithms []model.Algorithm) error {
	hasParam := func(a model.Algorithm) bool {
		return slices.ContainsFunc(a.Params, func(p model.Param) bool { return p.Name == name })
	}
	if command.flag("param") == nil || !slices.ContainsFunc(algorithms, hasParam) {
		return Usagef("%s has no flag --%s%s", command.Name, name, didYouMean("--", name, command.flagNames()))
	}
	if _, err := strconv.Atoi(value); err != nil {
		value = "N"
	}
	return Usagef("%s has no flag --%s: did you mean --param %[2]s=%s?", command.Name, name, value)
}

// isFlag reports whether an argument after a flag is another flag of the command,
// and not the value of the first.
func isFlag(command *Command, arg string) bool {
	name, _, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
	return arg == "--" || strings.HasPrefix(arg, "--") && command.flag(name) != nil
}

func find(commands []*Command, name string) (*Command, error) {
	var listed []string
	for _, c := range commands {
		if c.Name == name {
			return c, nil
		}
		if c.Usage != "" {
			listed = append(listed, c.Name)
		}
	}
	return nil, Usagef("there is no command %q%s", name, didYouMean("", name, listed))
}

func (c *Command) flag(name string) *Flag {
	if i := slices.Index(c.flagNames(), name); i >= 0 {
		return &c.Flags[i]
	}
	return nil
}

func (c *Command) flagNames() (names []string) {
	for _, f := range c.Flags {
		names = append(names, f.Name)
	}
	return names
}

// didYouMean returns ": did you mean mark1 or mark2?" with the names that are similar to an
// unknown one, each after the prefix, or "" if none is.
func didYouMean(prefix, name string, names []string) string {
	similar := nearest(name, names)
	if len(similar) == 0 {
		return ""
	}
	for i := range similar {
		similar[i] = prefix + similar[i]
	}
	return ": did you mean " + printable.Enumerate(similar, "or") + "?"
}

// nearest returns up to three names that are similar to the given one, by edit distance,
// or that begin with it. Equally similar names stay in the given order.
func nearest(name string, names []string) []string {
	distance := func(n string) int {
		return smetrics.WagnerFischer(strings.ToLower(name), strings.ToLower(n), 1, 1, 1)
	}
	similar := slices.DeleteFunc(slices.Clone(names), func(n string) bool {
		return len(name) < 2 || distance(n) > max(1, (len(name)+1)/3) && !strings.HasPrefix(n, name)
	})
	slices.SortStableFunc(similar, func(a, b string) int { return distance(a) - distance(b) })
	return similar[:min(len(similar), 3)]
}
