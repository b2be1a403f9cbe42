package gate

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The interface of a release is what programs rely on. Only the record of the last release has it.
const (
	interfaceFolder = "interface"
	exceptionsFile  = "exceptions.txt"
	commitFile      = "commit.txt" // a release is recorded before it has its tag
	apiAspect       = "api"
)

// interfaceAspects are the parts of the interface, apart from the Go API.
var interfaceAspects = []aspect{
	{name: "commands", observe: observeCommands},
	{name: "algorithms", observe: observeAlgorithms},
	{name: "reports", observe: observeReports},
	{name: "types", observe: observeTypes},
	{name: "routes", observe: observeRoutes},
	{name: "monitoring", observe: observeMonitoring},
	{name: "counts", observe: observeCounts},
	packetsAspect("packets"),
	packetsAspect("named-packets", "--cluster", "blue"),
	{name: "programs", store: storePrograms, observe: observePrograms},
}

// lastInterface returns the folder with the interface of the last release.
func lastInterface(t *testing.T) string {
	dirs := glob(t, releases, "*/"+interfaceFolder)
	if len(dirs) > 1 {
		t.Fatalf("only the last release keeps its interface, but there are %q", dirs)
	}
	return dirs[0]
}

// checkInterface has a subtest for each aspect, whose changes must be exactly its exceptions.
func checkInterface(t *testing.T, v version, dir string) {
	listed := readExceptions(t, dir)
	t.Run("exceptions", func(t *testing.T) {
		for _, problem := range listed.mistakes(read(t, filepath.Join(v.source, "CHANGELOG.md"))) {
			t.Error(problem)
		}
	})
	report := func(t *testing.T, aspect string, changes []string) {
		if problems := listed.problems(aspect, changes); problems != "" {
			t.Errorf("%s does not fit:\n%s", filepath.Join(dir, exceptionsFile), problems)
		}
	}
	t.Run(apiAspect, func(t *testing.T) { report(t, apiAspect, v.in(t, "").apiChanges(dir)) })
	for _, a := range interfaceAspects {
		t.Run(a.name, func(t *testing.T) {
			recorded := readFacts(t, a.factsFile(dir))
			report(t, a.name, recorded.changes(a.observe(v.in(t, a.folder(dir)))))
		})
	}
}

// recordInterface makes a record that of the last release. The interface of the previous release
// goes, with its exceptions.
func recordInterface(t *testing.T, v version, record string) {
	dir := filepath.Join(record, interfaceFolder)
	for _, other := range matches(t, releases, "*/"+interfaceFolder) {
		if other != dir {
			check(t, os.RemoveAll(other))
		}
	}
	if !exists(dir) {
		r := v.in(t, "").run("git", "-C", v.source, "rev-parse", "HEAD")
		if r.status != 0 {
			t.Fatalf("git is %s", r.refusal())
		}
		write(t, filepath.Join(dir, commitFile), r.stdout)
		write(t, filepath.Join(dir, exceptionsFile), "")
	}
	t.Run(apiAspect, func(t *testing.T) { v.in(t, "").recordAPI(dir) })
	for _, a := range interfaceAspects {
		if exists(a.factsFile(dir)) {
			continue
		}
		t.Run(a.name, func(t *testing.T) {
			a.recordFiles(t, v, dir)
			a.recordFacts(t, v, dir)
		})
	}
}

// exceptions maps each accepted change, such as "api: model.Code: removed", to the heading of the
// changelog that it cites.
type exceptions map[string]string

func readExceptions(t *testing.T, dir string) exceptions {
	return parseExceptions(read(t, filepath.Join(dir, exceptionsFile)))
}

const headingPrefix = "### "

// parseExceptions reads a change from each line. A change cites the last heading above it.
func parseExceptions(text string) exceptions {
	listed := exceptions{}
	heading := ""
	for _, line := range lines(text) {
		if strings.HasPrefix(line, headingPrefix) {
			heading = line
		} else {
			listed[line] = heading
		}
	}
	return listed
}

// mistakes describes the exceptions that belong to no aspect, and the cited headings that the
// newest section of the changelog lacks.
func (e exceptions) mistakes(changelog string) []string {
	_, sections, _ := strings.Cut(changelog, "\n## ")
	newest, _, _ := strings.Cut(sections, "\n## ")
	var found []string
	for change, heading := range e {
		name, _, _ := strings.Cut(change, ": ")
		isOfAspect := slices.ContainsFunc(interfaceAspects, func(a aspect) bool { return a.name == name })
		switch {
		case !isOfAspect && name != apiAspect:
			found = append(found, fmt.Sprintf("the exception %q names no aspect of the interface", change))
		case heading == "":
			found = append(found, fmt.Sprintf("the exception %q is below no heading", change))
		case !slices.Contains(lines(newest), heading):
			found = append(found, fmt.Sprintf("the newest section of CHANGELOG.md lacks the heading %q", heading))
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// problems lists the changes of an aspect that have no exception, and the exceptions that are not
// needed, as lines of the file. It returns "" if there are none.
func (e exceptions) problems(aspect string, changes []string) string {
	var missing []string
	unused := maps.Clone(e)
	maps.DeleteFunc(unused, func(line, _ string) bool { return !strings.HasPrefix(line, aspect+": ") })
	for _, change := range changes {
		line := aspect + ": " + change
		if _, isListed := e[line]; !isListed {
			missing = append(missing, line)
		}
		delete(unused, line)
	}
	text := ""
	if len(missing) > 0 {
		text += "these changes break programs, and have no exception:\n" + strings.Join(missing, "\n") + "\n"
	}
	if len(unused) > 0 {
		text += "these exceptions are not needed:\n" + strings.Join(slices.Sorted(maps.Keys(unused)), "\n") + "\n"
	}
	return text
}

func TestExceptionsAreExactlyTheChanges(t *testing.T) {
	listed := parseExceptions("### Gone\napi: A: removed\napi: B: removed\ntypes: T f: removed\n")
	if got := listed.problems("api", []string{"A: removed", "B: removed"}); got != "" {
		t.Errorf("the listed changes have problems:\n%s", got)
	}
	const want = "these changes break programs, and have no exception:\napi: T f: removed\n" +
		"these exceptions are not needed:\napi: B: removed\n"
	if got := listed.problems("api", []string{"A: removed", "T f: removed"}); got != want {
		t.Errorf("the problems are:\n%swant:\n%s", got, want)
	}
}

func TestExceptionsCiteTheChangelog(t *testing.T) {
	const changelog = "# Changelog\n\n## v2\n\n### New break\n\n## v1\n\n### Old break\n"
	for text, want := range map[string]string{
		"### New break\napi: A: removed\ncommands: b: removed": "",
		"### Old break\napi: A: removed":                       "lacks the heading",
		"### New\napi: A: removed":                             "lacks the heading",
		"api: A: removed":                                      "below no heading",
		"### New break\npaths: a.json: removed":                "names no aspect",
	} {
		got := strings.Join(parseExceptions(text).mistakes(changelog), "\n")
		if !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%q has the mistakes %q, want %q", text, got, want)
		}
	}
}
