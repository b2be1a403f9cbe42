package servicetest

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"
)

// A test tells its cases only as it runs them. So the command first asks for the case with exactly the given name. All others
// that the test meets add themselves to a file, from which the command can choose if no case has that name.

// Case is a test or a subtest that checks a service or a scenario.
type Case struct {
	Name     string   // as in testing.T
	Variants []string // endings of the name for its further systems, such as "/broken"

	IsService bool
}

// Names returns the names of all systems of the case.
func (c Case) Names() []string {
	names := []string{c.Name}
	for _, variant := range c.Variants {
		names = append(names, c.Name+variant)
	}
	return names
}

// IsBelow reports whether a name is that of the case, or of one of the tests that contain it.
func (c Case) IsBelow(name string) bool { return strings.HasPrefix(c.Name+"/", name+"/") }

// TestName returns a name as package testing rewrites it.
func TestName(name string) string {
	var b strings.Builder
	for _, r := range name {
		switch {
		case unicode.IsSpace(r):
			b.WriteByte('_')
		case !strconv.IsPrint(r):
			quoted := strconv.QuoteRune(r)
			b.WriteString(quoted[1 : len(quoted)-1])
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// Select reports whether the command that has started this program is for a case, and for which of its variants. If it is not, the
// caller must not check the case. Select ends the process if that command does not fit the library.
func Select(c Case) (variant string, isWanted bool, err error) {
	if Command == nil || !slices.Contains(os.Environ(), ProtocolSetting()) {
		return "", false, exitAfter(refuseCommand)
	}
	name := os.Getenv(CaseVariable)
	if slices.Contains(c.Names(), name) {
		return strings.TrimPrefix(name, c.Name), true, nil
	}
	return "", false, passOver(c)
}

// stdout is the standard output as it was when the first case was passed over or run.
var stdout = sync.OnceValue(func() *os.File { return os.Stdout })

// passOver adds a case to the file of CasesVariable. It mutes the standard output until Run, because "PASS" at the
// end of this program would be taken for a part of the result.
func passOver(c Case) error {
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	stdout()
	os.Stdout = null //tidy:unordered package testing has no other way to be quiet
	file, err := os.OpenFile(os.Getenv(CasesVariable), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	return json.NewEncoder(file).Encode(c)
}

// ReadCases returns the cases that a test has passed over, in their order, and each once. A test without any writes no file.
func ReadCases(file string) (cases []Case) {
	content, _ := os.ReadFile(file)
	decoder := json.NewDecoder(bytes.NewReader(content))
	seen := map[string]bool{}
	for {
		var c Case
		if decoder.Decode(&c) != nil {
			return cases
		}
		if !seen[c.Name] {
			seen[c.Name] = true
			cases = append(cases, c)
		}
	}
}
