// Package gate tests the two promises of docs/upgrading.md: programs written for a release keep
// working, and files stored by a release still open.
//
// Each folder of testdata/releases is the record of a release: its Go API, files that it has
// stored, and facts that were observed by using it. The gate makes the same observations with this
// checkout. Every recorded fact must still be true, unless the release's exceptions.txt lists the
// difference. A record can leave out what an earlier one has. The gate needs no Git history.
package gate

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

const (
	root     = "../../.."
	releases = "testdata/releases"

	// unreleased is the record with only the stored files of formats that no release has yet.
	unreleased = "unreleased"
)

var (
	toRecord = flag.String("release", "", "record the release with this name")
	checkout = flag.String("checkout", root, "the folder with the source to record or to test")
)

// facts maps a question, such as "explore --algo VALUE", to the answer of a version, such as
// "accepted". Both are one line.
type facts map[string]string

// aspect is something that users rely on.
type aspect struct {
	name string

	// store writes files to the folder of the subject. It can be nil.
	store func(s subject)

	// isCopied is true if the files are copied into a record by hand. Other records lack the aspect.
	isCopied bool

	// isList is true if each entry of the folder can be observed without the others.
	isList bool

	// observe returns the facts of a version. Deprecated names are in no list or help text, so it
	// also asks the recorded questions.
	observe func(s subject, recorded facts) facts
}

var aspects = []aspect{
	{name: "commands", observe: observeCommands},
	{name: "algorithms", observe: observeAlgorithms},
	{name: "reports", observe: observeReports},
	{name: "types", observe: observeTypes},
	{name: "routes", observe: observeRoutes},
	{name: "paths", isList: true, store: storePaths, observe: observePaths},
	{name: "checkpoints", isList: true, store: storeCheckpoints, observe: observeCheckpoints},
	{name: "progress", isCopied: true, observe: observeProgress},
	{name: "traces", isList: true, store: storeTraces, observe: observeTraces},
	{name: "noted-traces", isCopied: true, observe: observeNotedTraces},
	{name: "partial-traces", isCopied: true, observe: observePartialTraces},
	{name: "judged-traces", isCopied: true, observe: observeJudgedTraces},
	{name: "itf", isCopied: true, observe: observeITF},
	{name: "artifacts", store: storeArtifacts, observe: observeArtifacts},
	{name: "index", isCopied: true, observe: observeIndex},
	{name: "recorded", isCopied: true, observe: observeRecorded},
	{name: "shards", isCopied: true, observe: observeShards},
	nodesAspect("nodes"),
	nodesAspect("named-nodes", "--cluster", "blue"),
	{name: "named-store", isCopied: true, observe: func(s subject, _ facts) facts { return observeStore(s, "--cluster", "store") }},
	{name: "journals", store: storeJournals, observe: func(s subject, _ facts) facts { return observeStore(s) }},
	{name: "large-store", isCopied: true, observe: observeLargeStore},
	{name: "journal-in-parts", isCopied: true, observe: observePackedStore},
	{name: "journal-after-parts", isCopied: true, observe: observePackedStore},
	{name: "backup", isCopied: true, observe: observeBackup},
	{name: "lost-disk", isCopied: true, observe: observeLostDisk},
	{name: "wiped", isCopied: true, observe: observeWiped},
	{name: "sealed", isCopied: true, observe: observeSealed},
	{name: "versioned", isCopied: true, observe: observeVersioned},
	{name: "queues", isCopied: true, observe: observeKeptTest("queues")},
	{name: "numbers", isCopied: true, observe: observeKeptTest("numbers")},
	{name: "stopped", isCopied: true, observe: observeKeptTest("nodes")},
	{name: "rolling", isCopied: true, observe: observeKeptTest("rolling")},
	{name: "optional", isCopied: true, observe: observeVersionsTest("nodes")},
	{name: "stand-ins", isCopied: true, observe: observeVersionsTest("rolling")},
	{name: "notices", isCopied: true, observe: observeKeptTest("notices")},
	{name: "panics", isCopied: true, observe: observeKeptTest("panics")},
	{name: "sequences", isCopied: true, observe: observeKeptTest("adapter")},
	packetsAspect("packets"),
	packetsAspect("named-packets", "--cluster", "blue"),
	{name: "monitoring", observe: observeMonitoring},
	{name: "tests", isList: true, store: storeTests, observe: observeTests},
	{name: "live", store: storeLive, observe: observeLive},
	{name: "service", store: storeService, observe: observeService},
	{name: "counts", store: storeCounts, observe: observeCounts},
	{name: "shifted", store: storeShifted, observe: observeShifted},
	{name: "choices", isCopied: true, observe: observeChoices},
	{name: "carry", isCopied: true, observe: observeCarry},
	{name: "programs", observe: observePrograms},
	{name: "checked", observe: observeChecked},
	{name: "stock", isCopied: true, observe: observeStock},
	{name: "shop", isCopied: true, observe: observeShop},
	keptAspect("kept-fakes", "fakes", goTest),
	keptAspect("kept-pgdb", "pg", goTest),
	keptAspect("kept-redisdb", "redis", goTest),
	keptAspect("kept-sqldb", "sqlite", goTest),
	keptAspect("races", "races", caulkCheck),
	keptAspect("libraries", "pool", caulkCheck),
	keptAspect("clusters", "clusters", caulkCheck),
	{name: "early-clusters", isCopied: true, observe: keptAspect("", "clusters", caulkCheck).observe},
	keptAspect("rafts", "rafts", caulkCheck),
	keptAspect("faults", "faults", caulkCheck),
	keptAspect("disks", "disks", caulkCheck),
	keptAspect("overhttp", "overhttp", caulkCheck),
	keptAspect("isolated", "isolated", caulkCheck),
	keptAspect("workloads", "workloads", caulkCheck),
	keptAspect("loopback", "loopback", caulkCheck),
	keptAspect("fixtures", "fixtures", caulkCheck),
	keptAspect("deadlocks", "deadlocks", caulkCheck),
}

func aspectNamed(name string) aspect {
	return aspects[slices.IndexFunc(aspects, func(a aspect) bool { return a.name == name })]
}

// TestUpgradeGate has a subtest for each release and aspect, such as 02006a8/paths.
func TestUpgradeGate(t *testing.T) {
	longtest.Require(t)
	v := newVersion(t, *checkout)
	observed := map[string]facts{} // by aspect and stored files, which are often the same in several releases
	for _, record := range glob(t, releases, "*") {
		t.Run(filepath.Base(record), func(t *testing.T) {
			if filepath.Base(record) != unreleased {
				t.Run("api", func(t *testing.T) { report(t, record, "api", v.in(t, "").apiChanges(record)) })
			}
			for _, file := range matches(t, record, "facts/*.txt") {
				name := strings.TrimSuffix(filepath.Base(file), ".txt")
				a := aspectNamed(name)
				t.Run(name, func(t *testing.T) {
					key := name + " " + folderDigest(t, a.folder(record))
					if observed[key] == nil {
						observed[key] = a.observe(v.in(t, a.folder(record)), a.recorded(t))
					}
					report(t, record, name, readFacts(t, file).changes(observed[key]))
				})
			}
		})
	}
}

// TestRecord records a release. It adds what neither this record nor another one has, and replaces nothing.
func TestRecord(t *testing.T) {
	if *toRecord == "" {
		t.Skip("make record RELEASE=NAME records a release")
	}
	v := newVersion(t, *checkout)
	record := absolute(t, filepath.Join(releases, *toRecord))
	check(t, os.MkdirAll(filepath.Join(record, "facts"), 0o755))
	t.Run("api", func(t *testing.T) { v.in(t, "").recordAPI(record) })
	for _, a := range aspects {
		file := filepath.Join(record, "facts", a.name+".txt")
		isAbsent := a.isCopied && !exists(a.folder(record))
		if isAbsent || exists(file) {
			continue
		}
		t.Run(a.name, func(t *testing.T) {
			if a.store != nil && !exists(a.folder(record)) {
				s := v.in(t, "")
				a.store(s)
				check(t, os.CopyFS(a.folder(record), os.DirFS(s.dir)))
			}
			hasFiles := a.folder(record) != ""
			if hasFiles && !a.dropKnownFiles(t, record) {
				return
			}
			found := a.observe(v.in(t, a.folder(record)), nil)
			if t.Failed() || len(found) == 0 || strings.Contains(found.String(), refused) {
				t.Fatalf("the release itself does not work:\n%s", found)
			}
			if !hasFiles {
				a.dropKnownFacts(t, record, found)
			}
			if len(found) > 0 {
				check(t, os.WriteFile(file, []byte(found.String()), 0o644))
			}
		})
	}
}

// recorded returns the aspect's facts of all releases.
func (a aspect) recorded(t *testing.T) facts {
	all := facts{}
	for _, file := range glob(t, releases, "*/facts/"+a.name+".txt") {
		maps.Copy(all, readFacts(t, file))
	}
	return all
}

// folder returns the folder of the aspect's stored files, or "" if it has none.
func (a aspect) folder(record string) string {
	if a.store == nil && !a.isCopied {
		return ""
	}
	return filepath.Join(record, a.name)
}

// folderDigest returns a hash of the names and contents of the files below a folder, or "" for no folder.
func folderDigest(t *testing.T, dir string) string {
	if dir == "" {
		return ""
	}
	files := facts{}
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[name] = digest(read(t, filepath.Join(dir, name)))
		}
		return err
	}))
	return digest(files.String())
}

// report fails the test unless the changes are exactly the exceptions for an aspect of a release.
func report(t *testing.T, record, aspect string, changes []string) {
	var excepted []string
	if file := filepath.Join(record, "exceptions.txt"); exists(file) {
		for _, line := range lines(read(t, file)) {
			if change, ok := strings.CutPrefix(line, aspect+": "); ok {
				excepted = append(excepted, change)
			}
		}
	}
	for _, change := range changes {
		if !slices.Contains(excepted, change) {
			t.Errorf("this breaks users: %s: %s", aspect, change)
		}
	}
	for _, change := range excepted {
		if !slices.Contains(changes, change) {
			t.Errorf("this exception is not needed: %s: %s", aspect, change)
		}
	}
}

// changes describes the facts that are no longer true, in order.
func (f facts) changes(now facts) []string {
	var list []string
	for _, question := range slices.Sorted(maps.Keys(f)) {
		switch answer, known := now[question]; {
		case !known:
			list = append(list, question+": removed")
		case answer != f[question]:
			list = append(list, fmt.Sprintf("%s: changed from %s to %s", question, f[question], answer))
		}
	}
	return list
}

func TestChanges(t *testing.T) {
	recorded := facts{"kept": "1", "renamed": "2", "typed": "number"}
	got := recorded.changes(facts{"kept": "1", "added": "2", "typed": "string"})
	if want := []string{"renamed: removed", "typed: changed from number to string"}; !slices.Equal(got, want) {
		t.Errorf("the changes are %q, want %q", got, want)
	}
}

const separator = " => "

func (f facts) String() string {
	var b strings.Builder
	for _, question := range slices.Sorted(maps.Keys(f)) {
		b.WriteString(question + separator + f[question] + "\n")
	}
	return b.String()
}

func readFacts(t *testing.T, file string) facts {
	f := facts{}
	for _, line := range lines(read(t, file)) {
		question, answer, _ := strings.Cut(line, separator)
		f[question] = answer
	}
	return f
}

func lines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	check(t, err)
	return string(data)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func absolute(t *testing.T, path string) string {
	path, err := filepath.Abs(path)
	check(t, err)
	return path
}

// glob returns the absolute paths that match a pattern in a folder. There must be one.
func glob(t *testing.T, dir, pattern string) []string {
	t.Helper()
	paths, err := fs.Glob(os.DirFS(dir), pattern)
	if len(paths) == 0 {
		t.Fatalf("there is no %s in %s: %v", pattern, dir, err)
	}
	for i := range paths {
		paths[i] = absolute(t, filepath.Join(dir, paths[i]))
	}
	return paths
}
