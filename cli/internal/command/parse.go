package command

import (
	"os"
	"regexp"
	"slices"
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

// Parse reads the flags and arguments of a command. Flags can be anywhere before a "--". If the command takes no
// arguments, a single argument is the value of --algo.
func (c *Call) Parse(command *Command, args []string) error {
	c.command = command
	c.values = map[string][]string{}
	p := &parser{call: c, words: args}
	var verbatim []string
	if i := slices.Index(args, "--"); i >= 0 {
		p.words, verbatim = args[:i], args[i+1:]
	}
	app := &urfave.App{HideHelp: true, Action: p.takeArguments, OnUsageError: p.explain}
	for _, f := range command.Flags {
		app.Flags = append(app.Flags, &urfave.GenericFlag{Name: f.Name, Value: flagValue{p, &f}})
	}
	for len(p.words) > 0 { // urfave/cli stops at each argument
		if !c.Check(app.Run(append([]string{c.Name}, p.words...))) {
			return c.err
		}
	}
	for _, text := range verbatim {
		p.arguments = append(p.arguments, argument{text: text})
	}
	for _, f := range command.Flags {
		for _, variable := range f.EnvVars {
			c.Default(f.Name, os.Getenv(variable))
		}
	}
	return c.setArguments(p.arguments)
}

// parser collects what urfave/cli finds in a command line.
type parser struct {
	call      *Call
	words     []string // after the last argument so far
	next      argument // what is known of the next argument
	arguments []argument
}

// takeArguments takes all arguments up to the next flag, because each new start of urfave/cli copies the remaining words.
func (p *parser) takeArguments(parsed *urfave.Context) error {
	p.words = parsed.Args().Slice()
	for i, word := range parsed.Args().Slice() {
		if i > 0 && strings.HasPrefix(word, "-") { // the first is an argument in any case, such as "-"
			break
		}
		p.next.text = word
		p.arguments = append(p.arguments, p.next)
		p.next = argument{}
		p.words = p.words[1:]
	}
	return nil
}

// explain turns an error of urfave/cli into a usage error. Such an error has no type: only its text has the cause and the flag.
func (p *parser) explain(_ *urfave.Context, err error, _ bool) error {
	if name, ok := strings.CutPrefix(err.Error(), "flag provided but not defined: -"); ok {
		return p.unknownFlag(name)
	}
	if name, ok := strings.CutPrefix(err.Error(), "flag needs an argument: -"); ok {
		return Usagef("--%s needs a value", name)
	}
	return Usagef("%v", err)
}

// unknownFlag returns the error for a flag that the command lacks.
func (p *parser) unknownFlag(name string) error {
	command := p.call.command
	hasParam := func(a model.Algorithm) bool {
		return slices.ContainsFunc(a.Params, func(p model.Param) bool { return p.Name == name })
	}
	if command.flag("param") == nil || !slices.ContainsFunc(p.call.Algorithms, hasParam) {
		return Usagef("%s has no flag --%s%s", command.Name, name, didYouMean("--", name, command.flagNames()))
	}
	value := "N"
	withNumber := regexp.MustCompile(`-` + regexp.QuoteMeta(name) + `[= ](-?\d+)( |$)`)
	if match := withNumber.FindStringSubmatch(strings.Join(p.words, " ")); match != nil {
		value = match[1]
	}
	return Usagef("%s has no flag --%s: did you mean --param %[2]s=%s?", command.Name, name, value)
}

// flagValue receives the values of a flag from urfave/cli, whose own types accept a repeated flag and a missing value, and read 010 as 8.
type flagValue struct {
	*parser
	flag *Flag
}

func (v flagValue) String() string   { return "" }
func (v flagValue) IsBoolFlag() bool { return v.flag.isBool() }

// Set records its errors in the Call, because urfave/cli would reword them.
func (v flagValue) Set(value string) error {
	c, f := v.call, v.flag
	name, _, _ := strings.Cut(value, "=")
	isFlag := strings.HasPrefix(name, "--") && c.Has(name[2:])
	isNextFlag := isFlag && !slices.Contains(v.words, "--"+f.Name+"="+value)
	switch {
	case c.IsSet(f.Name) && !f.Repeatable:
		c.Failf("--%s is given twice", f.Name)
	case f.isBool() && value != "true":
		c.Failf("--%s takes no value, but %q is given", f.Name, value)
	case value == "" || isNextFlag:
		c.Failf("--%s needs a value", f.Name)
	}
	c.add(f, value)
	v.next = argument{}
	if !f.isBool() {
		v.next = argument{after: f, value: value}
	}
	return nil
}

func isHelp(arg string) bool { return arg == "--help" || arg == "-help" || arg == "-h" }

// WantsHelp reports whether a help flag comes before any "--".
func WantsHelp(args []string) bool {
	i := slices.IndexFunc(args, func(arg string) bool { return arg == "--" || isHelp(arg) })
	return i >= 0 && args[i] != "--"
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
