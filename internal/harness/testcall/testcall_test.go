package testcall

import (
	"os"
	"strings"
	"testing"
)

func TestPathBelongsToOneCall(t *testing.T) {
	first, second := Next(t), Next(t)
	_, value, _ := strings.Cut(first.Command("abc"), PathFlag+"=")
	parse := func(word string) (string, bool) { return word, word != "" }
	for call, want := range map[Call]bool{first: true, second: false} {
		if word, isOwn, err := ParsePath(call, value, parse); word != "abc" || isOwn != want || err != nil {
			t.Errorf("call %d reads %s as %q, %t, %v", call.Number, value, word, isOwn, err)
		}
	}
	if _, _, err := ParsePath(first, "abc", parse); err == nil {
		t.Error("a path without the ID of its call is accepted")
	}
}

func TestKeptFilesAreFoundByExtension(t *testing.T) {
	t.Chdir(t.TempDir())
	c := Next(t)
	for _, extension := range []string{".a", ".b"} {
		if err := c.keep([]byte(extension), extension); err != nil {
			t.Fatal(err)
		}
	}
	names, err := c.kept(".b")
	if err != nil || len(names) != 1 {
		t.Fatalf("kept returns %q, %v", names, err)
	}
	if content, _ := os.ReadFile(names[0]); string(content) != ".b" {
		t.Errorf("%s contains %q", names[0], content)
	}
}
