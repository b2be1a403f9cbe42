package readme

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kballard/go-shellquote"
)

// modules has the folders of the readers' modules, by name.
type modules map[string]string

// dir returns the folder of a module, which it creates at first.
func (m modules) dir(t *testing.T, name string) string {
	if m[name] == "" {
		m[name] = ownModule(t, name)
	}
	return m[name]
}

// follow writes and replaces what a page does in its named modules, and runs nothing.
func (m modules) follow(t *testing.T, page string) {
	text := read(t, page)
	for _, at := range source.FindAllStringIndex(text, -1) {
		comment := source.FindStringSubmatch(text[at[0]:at[1]])
		kind, module, file := comment[1], comment[3], comment[4]
		if module != "" && (kind == "write" || kind == "replace") {
			edit(t, kind, filepath.Join(m.dir(t, module), file), content(t, text[at[1]:], file))
		}
	}
}

// edit writes a block to a file or, for the kind "replace", replaces its functions there.
func edit(t *testing.T, kind, file, block string) {
	if kind == "replace" {
		block = replaced(t, file, block)
	}
	writeFile(t, file, block)
}

// change replaces a text in a file of a module, as the sentence beside the comment tells readers to.
func change(t *testing.T, dir, comment string) {
	var before, after string
	name, texts, _ := strings.Cut(comment, ": ")
	if _, err := fmt.Sscanf(texts, "%q to %q", &before, &after); err != nil {
		t.Fatalf("%s: %v", comment, err)
	}
	file := filepath.Join(dir, name)
	text, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(text), before) {
		t.Fatalf("%s does not contain %q: %v", name, before, err)
	}
	writeFile(t, file, strings.Replace(string(text), before, after, 1))
}

// createModule runs the commands with which readers begin. They must make a module that finds this clone.
func createModule(t *testing.T, name, commands string) {
	caulk, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	run(t, dir, shellquote.Join("sh", "-ec", strings.ReplaceAll(commands, "/path/to/clone", shellquote.Join(caulk))), 0)
	mod, err := os.ReadFile(filepath.Join(dir, name, "go.mod"))
	if err != nil || !strings.Contains(string(mod), "replace github.com/caulk-go/caulk => ") || !strings.Contains(string(mod), caulk) {
		t.Errorf("the commands make no module %s that replaces caulk by its clone: %v\n%s", name, err, mod)
	}
}

// ownModule creates a module next to caulk, as readers do.
func ownModule(t *testing.T, name string) string {
	dir := filepath.Join(t.TempDir(), name)
	caulk, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	mod := strings.Replace(read(t, "go.mod"), "module github.com/caulk-go/caulk", "module example.org/"+name, 1)
	writeFile(t, filepath.Join(dir, "go.mod"), mod+"\nrequire github.com/caulk-go/caulk v0.0.0\nreplace github.com/caulk-go/caulk => "+caulk+"\n")
	writeFile(t, filepath.Join(dir, "go.sum"), read(t, "go.sum"))
	return dir
}

var relativePath = regexp.MustCompile(`\.\.\S*`)

// copyModule creates a module with the requirements of one in the folder examples.
func copyModule(t *testing.T, name, from string) string {
	dir := filepath.Join(t.TempDir(), name)
	caulk, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	mod := relativePath.ReplaceAllStringFunc(read(t, from+"/go.mod"), func(path string) string { return filepath.Join(caulk, from, path) })
	writeFile(t, filepath.Join(dir, "go.mod"), mod)
	writeFile(t, filepath.Join(dir, "go.sum"), read(t, from+"/go.sum"))
	run(t, dir, "go mod edit -module example.org/"+name, 0)
	return dir
}

// run runs a command, and returns its standard output.
func run(t *testing.T, dir, command string, exit int) string {
	words, err := shellquote.Split(command)
	if err != nil {
		t.Fatalf("%s: %s", command, err)
	}
	if strings.HasPrefix(command, "caulk check ") { // readers have installed the command
		words = append([]string{"go", "run", "./cmd/caulk", "check", "-C", dir, "-vet=off"}, words[2:]...)
		dir = root
	}
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = dir
	var errs bytes.Buffer
	cmd.Stderr = &errs
	out, err := cmd.Output()
	var failed *exec.ExitError
	if err != nil && !errors.As(err, &failed) {
		t.Fatalf("%s: %s", command, err)
	}
	code := cmd.ProcessState.ExitCode()
	if words[1] == "run" && code == 1 { // go run exits with 1 for any failure; the last line contains the exit code of the program
		lines := strings.Split(strings.TrimSpace(errs.String()), "\n")
		code, _ = strconv.Atoi(strings.TrimPrefix(lines[len(lines)-1], "exit status "))
	}
	if code != exit {
		t.Fatalf("%s: exit code %d, want %d\n%s%s", command, code, exit, out, errs.String())
	}
	return string(out)
}

func writeFile(t *testing.T, name, text string) {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// replaced returns a file with the functions in a block replaced. Each must have existed, with its
// comment.
func replaced(t *testing.T, file, block string) string {
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range functions(t, "package main\n\n"+block) { // in any order: replacements are independent
		old, found := functions(t, string(content))[name]
		if !found {
			t.Fatalf("%s has no function %s to replace", file, name)
		}
		content = bytes.Replace(content, []byte(old), []byte(text), 1)
	}
	return string(content)
}

// functions returns the functions of a file by name, with their comments.
func functions(t *testing.T, source string) map[string]string {
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, "", source, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok {
			from := fn.Pos()
			if fn.Doc != nil {
				from = fn.Doc.Pos()
			}
			all[fn.Name.Name] = source[fset.Position(from).Offset:fset.Position(fn.End()).Offset]
		}
	}
	return all
}
