package command

import (
	"strings"
	"testing"
)

func TestSeparateFlags(t *testing.T) {
	command := &Command{Name: "do", Flags: []Flag{
		{Name: "one", Value: "V"}, {Name: "many", Value: "V", Repeatable: true}, {Name: "yes"},
		{Name: "file", Implied: "true", Prefix: "fd:"}, {Name: "again", Value: "V", Implied: "all"},
	}}
	tests := []struct {
		args, flags, arguments string
		err                    string
	}{
		{"", "", "", ""},
		{"a b", "", "a b", ""},
		{"a --one 1 b --yes c", "--one=1 --yes", "a b c", ""},
		{"--one=1 a", "--one=1", "a", ""},
		{"-one 1 -yes", "--one=1 --yes", "", ""},
		{"--one=a=b", "--one=a=b", "", ""},
		{"--one -1", "--one=-1", "", ""},
		{"--one - -", "--one=-", "-", ""},
		{"--one=--yes", "--one=--yes", "", ""},
		{"--many a,b --many c", "--many=a,b --many=c", "", ""},
		{"--yes -- --one -x --", "--yes", "--one -x --", ""},
		{"--again --file", "--again=all --file=true", "", ""},
		{"--again 1 --file a", "--again=1 --file=true", "a", ""},
		{"--file fd:3 a", "--file=fd:3", "a", ""},
		{"--one", "", "", "--one needs a value"},
		{"--one=", "", "", "--one needs a value"},
		{"--one --yes", "", "", "--one needs a value"},
		{"--one --many=a", "", "", "--one needs a value"},
		{"--one -- a", "", "", "--one needs a value"},
		{"--one 1 --one 1", "", "", "--one is given twice"},
		{"--yes --yes", "", "", "--yes is given twice"},
		{"--yes=true", "", "", `--yes takes no value, but "true" is given`},
		{"--two 2", "", "", "do has no flag --two"},
		{"--man 2", "", "", "do has no flag --man: did you mean --many?"},
		{"---one 2", "", "", "do has no flag ---one: did you mean --one?"},
	}
	for _, test := range tests {
		flags, arguments, err := separateFlags(command, strings.Fields(test.args), nil)
		if text(err) != test.err {
			t.Errorf("%q: error %q, not %q", test.args, text(err), test.err)
			continue
		}
		var texts []string
		for _, a := range arguments {
			texts = append(texts, a.text)
		}
		if strings.Join(flags, " ") != test.flags || strings.Join(texts, " ") != test.arguments {
			t.Errorf("%q: flags %q and arguments %q", test.args, flags, texts)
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
