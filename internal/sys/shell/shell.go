// Package shell writes the commands that caulk prints for a user to paste. They work unchanged in sh, bash, zsh
// and PowerShell 7.3 or later.
//
// A few arguments have no spelling that all these shells share, and are written for the first three: "--%", an
// argument with a character that cannot be printed, and some arguments with an apostrophe that begin with punctuation.
package shell

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/caulk-go/caulk/trace"
)

// Apostrophes are the characters that end single quotes in PowerShell.
const Apostrophes = "'‘’‚‛"

// activeInDoubleQuotes are the characters that one of the shells interprets between double quotes.
const activeInDoubleQuotes = "$`\\!\"“”„"

var (
	// bareStart matches a start of a word that needs no quotes, whatever follows: a name with its "=", or the root of a path.
	bareStart = regexp.MustCompile(`^(\w+(=|:/)?|\.{0,2}/)`)

	piece      = regexp.MustCompile("[" + Apostrophes + "]+|[^" + Apostrophes + "]+")
	apostrophe = regexp.MustCompile("[" + Apostrophes + "]")
)

// Line returns arguments as one line. It differs from trace.CommandLine only for apostrophes, which that
// function writes in a way that PowerShell cannot read.
func Line(args ...string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		switch {
		case !strings.ContainsAny(arg, Apostrophes) || isUnprintable(arg):
			words[i] = trace.CommandLine(arg)
		case !strings.ContainsAny(arg, activeInDoubleQuotes):
			words[i] = `"` + arg + `"`
		default:
			words[i] = quoteInside(arg)
		}
	}
	return strings.Join(words, " ")
}

// Program returns the first word of a line that runs the program at a path. PowerShell takes a first word
// that begins with a quote for a string, and does not run it.
func Program(path string) string { return quoteInside(filepath.ToSlash(path)) }

// WithVariable returns a line that runs another line with an environment variable. PowerShell does not
// know NAME=VALUE before a command.
func WithVariable(name, value, line string) string {
	if runtime.GOOS == "windows" {
		if _, err := exec.LookPath("env"); err != nil { // Git Bash has it
			return assignInPowerShell(name, value) + "; " + line
		}
	}
	return "env " + quoteInside(name+"="+value) + " " + line
}

func assignInPowerShell(name, value string) string {
	return "$env:" + name + "='" + apostrophe.ReplaceAllString(value, "$0$0") + "'"
}

// quoteInside returns a word that does not begin with a quote, if possible. PowerShell joins the quoted pieces of only such a word.
func quoteInside(arg string) string {
	quoted, start := trace.CommandLine(arg), bareStart.FindString(arg)
	if quoted == arg || start == "" || isUnprintable(arg) {
		return quoted
	}
	return start + piece.ReplaceAllStringFunc(arg[len(start):], func(text string) string {
		if strings.ContainsAny(text, Apostrophes) {
			return `"` + text + `"`
		}
		return "'" + text + "'"
	})
}

func isUnprintable(arg string) bool { return strings.HasPrefix(trace.CommandLine(arg), "$'") }
