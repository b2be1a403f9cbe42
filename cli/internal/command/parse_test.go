package command

import (
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	command := &Command{Name: "do", ArgsUsage: "[WORD...]", Flags: []Flag{
		{Name: "one", Value: "V"}, {Name: "many", Value: "V", Repeatable: true}, {Name: "yes"},
	}}
	tests := []struct {
		args, flags, arguments string
		err                    string
	}{
		{"", "", "", ""},
		{"a b", "", "a b", ""},
		{"a --one 1 b --yes c", "--one 1 --yes", "a b c", ""},
		{"--one=1 a", "--one 1", "a", ""},
		{"-one 1 -yes", "--one 1 --yes", "", ""},
		{"--one=a=b", "--one a=b", "", ""},
		{"--one -1", "--one=-1", "", ""},
		{"--one - -", "--one -", "-", ""},
		{"--one=--yes", "--one=--yes", "", ""},
		{"--many 010 help --many 2 h", "--many 010 --many 2", "help h", ""},
		{"--many a,b --many c", "--many a,b --many c", "", ""},
		{"--yes -- --one -x --", "--yes", "--one -x --", ""},
		{"--one", "", "", "--one needs a value"},
		{"--one=", "", "", "--one needs a value"},
		{"--one --yes", "", "", "--one needs a value"},
		{"--one --many=a", "", "", "--one needs a value"},
		{"--one -- a", "", "", "--one needs a value"},
		{"--one 1 --one 1", "", "", "--one is given twice"},
		{"--one 1 a --one 2", "", "", "--one is given twice"},
		{"--yes --yes", "", "", "--yes is given twice"},
		{"--yes=false", "", "", `--yes takes no value, but "false" is given`},
		{"--two 2", "", "", "do has no flag --two"},
		{"--man 2", "", "", "do has no flag --man: did you mean --many?"},
		{"---one 2", "", "", "bad flag syntax: ---one"},
	}
	for _, test := range tests {
		var c Call
		if err := c.Parse(command, strings.Fields(test.args)); text(err) != test.err {
			t.Errorf("%q: error %q, not %q", test.args, text(err), test.err)
		}
		flags := c.Words(command.Flags)
		isRight := strings.Join(flags, " ") == test.flags && strings.Join(c.Args, " ") == test.arguments
		if test.err == "" && !isRight {
			t.Errorf("%q: flags %q and arguments %q", test.args, flags, c.Args)
		}
	}
}

func TestEnvironmentProvidesTheDefault(t *testing.T) {
	command := &Command{Name: "do", Flags: []Flag{{Name: "one", Value: "V", EnvVars: []string{"CAULK_ONE"}}}}
	t.Setenv("CAULK_ONE", "default")
	for args, want := range map[string]string{"": "default", "--one given": "given"} {
		var c Call
		if err := c.Parse(command, strings.Fields(args)); err != nil || c.String("one") != want {
			t.Errorf("%q: %q, %v", args, c.String("one"), err)
		}
	}
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestNearest(t *testing.T) {
	names := []string{"mark0", "mark1", "mark2", "mark2b", "mark3", "twophase", "max-states", "max-time"}
	tests := []struct{ name, want string }{
		{"mark1", "mark1 mark0 mark2"},
		{"mark2c", "mark2 mark2b mark0"},
		{"MARK2B", "mark2b mark2 mark0"},
		{"tpwohase", "twophase"},
		{"twophas", "twophase"},
		{"max", "max-time max-states"},
		{"paxos", ""},
		{"", ""},
		{"m", ""},
		{"zzz", ""},
	}
	for _, test := range tests {
		if got := strings.Join(nearest(test.name, names), " "); got != test.want {
			t.Errorf("nearest to %q: %q, not %q", test.name, got, test.want)
		}
	}
}
