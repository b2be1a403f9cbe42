package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/printable"
)

// The topics besides the categories of flags.
const (
	detailsTopic = "details"
	allTopic     = "all"
)

const flagColumn = 22 // its width

// summary returns the help of a command that fits on a screen.
func (c *Command) summary(p Program) string {
	if c.Common == nil {
		return c.manual(p)
	}
	var b strings.Builder
	b.WriteString(c.introduction(p))
	b.WriteString("\nCommon flags:\n")
	for _, name := range c.Common {
		f := c.flag(name)
		terminal.Entry(&b, "  ", flagColumn, f.synopsis(), cmp.Or(f.Brief, f.Doc))
	}
	fmt.Fprintf(&b, "\nMore, by topic: %s\n", p.Shell(helpName, c.Name, "TOPIC"))
	const topicColumn = 11
	for _, category := range c.categories() {
		terminal.Entry(&b, "  ", topicColumn, topicOf(category), c.preview(category, terminal.Width-2-topicColumn))
	}
	if c.Details != "" {
		terminal.Entry(&b, "  ", topicColumn, detailsTopic, "the whole description")
	}
	terminal.Entry(&b, "  ", topicColumn, allTopic, "everything, with all "+printable.Plural(int64(len(c.Flags)), "flag"))
	return b.String()
}

// preview lists as many flags of a category as fit into a width. The common ones come last, because the reader has seen them.
func (c *Command) preview(category string, width int) string {
	var rare, common []string
	for _, f := range c.flagsOf(category) {
		if slices.Contains(c.Common, f.Name) {
			common = append(common, "--"+f.Name)
		} else {
			rare = append(rare, "--"+f.Name)
		}
	}
	const more = " ..."
	lines := printable.Fill(append(rare, common...), " ", width-len(more))
	if len(lines) > 1 {
		return lines[0] + more
	}
	return lines[0]
}

// manual returns the whole help of a command.
func (c *Command) manual(p Program) string {
	text := c.introduction(p)
	if c.Details != "" {
		text += "\n" + terminal.Wrap(c.Details, 0)
	}
	for _, category := range c.categories() {
		text += "\n" + section(category, c.flagsOf(category))
	}
	return text
}

// introduction returns the usage, the description and the examples.
func (c *Command) introduction(p Program) string {
	var b strings.Builder
	usage := p.Invocation + " " + c.Name
	if len(c.Flags) > 0 {
		usage += " [FLAGS]"
	}
	fmt.Fprintf(&b, "Usage: %s\n\n%s", strings.TrimSpace(usage+" "+c.ArgsUsage), terminal.Wrap(c.Description, 0))
	if len(c.Examples) > 0 {
		b.WriteString("\nExamples:\n")
	}
	for _, e := range c.Examples {
		fmt.Fprintf(&b, "  # %s\n  %s\n", e.Doc, p.example(c.Name, e.Flags))
	}
	return b.String()
}

// topic returns a part of the help of a command. The name can also be that of a flag.
func (c *Command) topic(p Program, name string) (string, error) {
	var names []string
	for _, category := range c.categories() {
		if topicOf(category) == name {
			return section(category, c.flagsOf(category)), nil
		}
		names = append(names, topicOf(category))
	}
	if c.Details != "" {
		names = append(names, detailsTopic)
	}
	switch f := c.flag(name); {
	case name == allTopic:
		return c.manual(p), nil
	case name == detailsTopic && c.Details != "":
		return terminal.Wrap(c.Description+"\n\n"+c.Details, 0), nil
	case f != nil:
		return section(f.Category, []Flag{*f}), nil
	}
	return "", Hintf("it has "+printable.Enumerate(append(names, allTopic), "and"), "the help of %s has no topic %q", c.Name, name)
}

// categories returns the categories of the flags, in the order of their first flags.
func (c *Command) categories() (all []string) {
	for _, f := range c.Flags {
		if !slices.Contains(all, f.Category) {
			all = append(all, f.Category)
		}
	}
	return all
}

func (c *Command) flagsOf(category string) []Flag {
	return slices.DeleteFunc(slices.Clone(c.Flags), func(f Flag) bool { return f.Category != category })
}

func topicOf(category string) string { return category[strings.LastIndex(category, " ")+1:] }

// section describes flags below a heading.
func section(heading string, flags []Flag) string {
	var b strings.Builder
	b.WriteString(heading + ":\n")
	for _, f := range flags {
		terminal.Entry(&b, "  ", flagColumn, f.synopsis(), f.Doc)
	}
	return b.String()
}

func (f *Flag) synopsis() string { return "--" + f.Name + " " + f.Value }
