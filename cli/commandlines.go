package cli

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// commandLines makes the commands that the outputs of a search suggest. They repeat the user's own flags where
// those are enough. They never have the flags of outputs or of other machines, which can be secret.
// Any other flags of a setting are read back first, and a command is "" if they make another system.
type commandLines struct {
	call    *command.Call
	sys     *model.System // that was searched
	setting []string      // its flags
	isExact bool          // they make that system
}

func commandLinesOf(c *command.Call, sys *model.System) commandLines {
	setting := c.Words(flags.System(), []command.Flag{flags.From()}, flags.Faults())
	isInFile := len(c.Args) > 0 || c.IsSet("resume") && !c.IsSet("algo") // a path, reports, or a checkpoint
	if isInFile {
		return commandLines{c, sys, timeouts.Flags(sys), hasFlags(c, sys)}
	}
	return commandLines{c, sys, setting, true}
}

// hasFlags reports whether the flags of a system make it again. A file can say more than they can,
// such as that no agent restarts although the algorithm lets some.
func hasFlags(c *command.Call, sys *model.System) bool {
	made, err := systemOfFlags(c.Program, timeouts.Flags(sys), flags.From())
	return err == nil && reflect.DeepEqual(trace.SettingOf(&made), trace.SettingOf(sys))
}

// searchFlags returns the flags that say how to search a system.
func searchFlags() []command.Flag {
	return slices.Concat([]command.Flag{flags.Effort(), flags.Aim()}, flags.Order(), []command.Flag{flags.Symmetry(), flags.Shift()}, flags.Bounds())
}

// resourceFlags names the flags that fit a search to its handlers and its machine, whatever it looks for.
func resourceFlags() []string { return []string{"max-memory", "handler-time"} }

// line returns a command with the flags of a setting, those of some flags that the user has set, and more words.
func (l commandLines) line(name string, setting []string, kept []command.Flag, more ...string) string {
	return l.call.Shell(name, slices.Concat(setting, l.call.Words(kept), more)...)
}

// ofSystem is line for the system that was searched.
func (l commandLines) ofSystem(name string, kept []command.Flag, more ...string) string {
	if !l.isExact {
		return ""
	}
	return l.line(name, l.setting, kept, more...)
}

// explore returns the command that makes the same search again.
func (l commandLines) explore() string {
	if !l.isExact && l.call.IsSet("resume") {
		return l.line("explore", []string{"--resume", l.call.String("resume")}, searchFlags())
	}
	return l.ofSystem("explore", searchFlags())
}

// own returns the command that runs, with its files and the flags of its system.
func (l commandLines) own() string {
	return l.call.Shell(l.call.CommandName(), append(l.call.Words(flags.System(), flags.Faults()), l.call.Args...)...)
}

// list returns the command that lists the unhandled messages.
func (l commandLines) list() string { return l.ofSystem("list", flags.Bounds()) }

// withEffort returns the command that checks the same properties with an effort, in place of the limits on work.
func (l commandLines) withEffort(amount int) string {
	kept := command.Only(searchFlags(), append(resourceFlags(), "property", "aim", "seed", "reduce", "symmetry", "shift")...)
	return l.ofSystem("explore", kept, "--effort", strconv.Itoa(min(amount, flags.MostEffort)))
}

// inSetting returns the command that searches another setting. Its flags are those of
// timeouts.Flags. Flags of the search can follow, which also select the property.
func (l commandLines) inSetting(setting ...string) string {
	made, err := systemOfFlags(l.call.Program, setting, append(searchFlags(), flags.From())...)
	if err != nil {
		return ""
	}
	ofMade := timeouts.Flags(&made)
	isSame := len(ofMade) <= len(setting) && slices.Equal(ofMade, setting[:len(ofMade)])
	hasStartsOfTest := isOfTest(l.call) && made.OtherStarts != nil // no flags tell whether they fit this size
	if !isSame || hasStartsOfTest {
		return ""
	}
	return l.line("explore", setting, command.Only(searchFlags(), append(resourceFlags(), "shift")...))
}

// resume returns the command that continues a saved search. The file has the rest of its flags.
func (l commandLines) resume(file string) string {
	kept := command.Only(searchFlags(), "reduce", "handler-time")
	return l.line("explore", []string{"--resume", file, "--checkpoint", file}, kept)
}

// ofReport returns the commands that a report refers to.
func (l commandLines) ofReport(r *explorer.Report) report.Commands {
	commands := report.Commands{List: l.list(), Explore: l.inSetting}
	_, ofService := l.call.Subject.(serviceSubject) // the notes of a service say how to go on
	switch {
	case ofService || !l.call.Has("effort"):
	case r.Effort != nil:
		commands.Next = l.withEffort(wording.FurtherEffort(r.Effort))
	case command.EndedEarly(r) && r.States >= leastAdvised:
		commands.Next = l.withEffort(1)
	}
	return commands
}

// flagsOf returns the flags of the system that was searched, or of the smaller one in which an effort has found a violation.
func (l commandLines) flagsOf(sys *model.System) []string {
	if sys != l.sys || l.call.IsSet("from") {
		return timeouts.Flags(sys)
	}
	if !slices.Contains(l.setting, "--algo") {
		return append([]string{"--algo", sys.Name}, l.setting...)
	}
	return l.setting
}
