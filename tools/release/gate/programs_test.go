package gate

import (
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// manual has the patterns of the pages that show programs.
var manual = []string{"README.md", "docs/*.md", "docs/*/*.md", "skills/*/SKILL.md"}

// instruction matches a comment that tells what readers do with the block after it: the kind, the
// module, the argument and the block. Package internal/checks/readme defines these comments.
var instruction = regexp.MustCompile("(?m)^<!-- (file|copy|write|replace|change)(?:, in (\\w+))?: (.+) -->\n(?:```[a-z]*\n((?s:.*?)\n)```\n)?")

// storePrograms writes each whole program of the manual into a folder, as readers have it at the end.
func storePrograms(s subject) {
	var first, continued []string
	for _, pattern := range manual {
		for _, page := range glob(s.t, s.source, pattern) {
			switch text := read(s.t, page); {
			case strings.Contains(text, "<!-- module"): // the program needs other libraries
			case strings.Contains(text, "<!-- after: "):
				continued = append(continued, page)
			default:
				first = append(first, page)
			}
		}
	}
	for _, page := range slices.Concat(first, continued) {
		for _, m := range instruction.FindAllStringSubmatch(read(s.t, page), -1) {
			folder := m[2]
			if folder == "" {
				folder = strings.ToLower(strings.TrimSuffix(filepath.Base(page), ".md"))
			}
			s.follow(filepath.Join(s.dir, folder), m[1], m[3], m[4])
		}
	}
}

// follow does what an instruction of the manual says to the Go files in a folder.
func (s subject) follow(dir, kind, argument, block string) {
	name, texts, _ := strings.Cut(argument, ": ")
	if path.Ext(name) != ".go" {
		return
	}
	file := filepath.Join(dir, path.Base(name))
	content := block
	switch kind {
	case "change":
		var before, after string
		_, err := fmt.Sscanf(texts, "%q to %q", &before, &after)
		check(s.t, err)
		content = strings.Replace(read(s.t, file), before, after, 1)
	case "replace":
		content = read(s.t, file)
		old := s.functions(content)
		for function, text := range s.functions("package p\n" + block) {
			content = strings.Replace(content, old[function], text, 1)
		}
	}
	formatted, err := format.Source([]byte(content)) // make fmt also reads the record
	check(s.t, err)
	write(s.t, file, string(formatted))
}

// functions returns the text of each function in a Go file, by name.
func (s subject) functions(source string) map[string]string {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
	check(s.t, err)
	texts := map[string]string{}
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			texts[f.Name.Name] = source[f.Pos()-file.FileStart : f.End()-file.FileStart]
		}
	}
	return texts
}

// observePrograms returns whether each program builds, and what becomes of each test. Some pages
// end with a test that finds a bug, and so must go on failing.
func observePrograms(s subject) facts {
	user := s.user()
	s.lend(filepath.Join(user.dir, "manual"))
	var plain, clusters []string
	for _, line := range lines(user.goCommand("list", "-e", "-f", "{{.ImportPath}} {{join .TestImports \" \"}}", "./manual/...")) {
		words := strings.Fields(line)
		if slices.Contains(words, module+"/sim") {
			clusters = append(clusters, words[0])
		} else {
			plain = append(plain, words[0])
		}
	}
	flags := []string{"-vet=off", "-count=1", "-json"}
	found := s.outcomes(goTest(user, slices.Concat(flags, plain)...))
	maps.Copy(found, s.outcomes(caulkCheck(user, slices.Concat(flags, clusters)...)))
	return found
}

// outcomes returns the results of the packages and tests in the output of go test -json.
func (s subject) outcomes(r result) facts {
	found := facts{}
	var output strings.Builder
	for _, line := range lines(r.stdout) {
		event := decode[struct{ Action, Package, Test, FailedBuild, Output string }](s.t, line)
		output.WriteString(event.Output)
		switch program := path.Base(event.Package); {
		case !slices.Contains([]string{"pass", "fail", "skip"}, event.Action):
		case event.FailedBuild != "":
			found[program] = refused + "it does not build"
		case event.Test == "":
			found[program] = "builds"
		default:
			found[program+" "+event.Test] = event.Action
		}
	}
	s.t.Cleanup(func() { // a failing test can be the recorded result, so only the caller knows
		if s.t.Failed() {
			s.t.Log(output.String(), r.stderr)
		}
	})
	return found
}
