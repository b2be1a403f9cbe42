package main

import (
	"context"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
)

const root = "../../../.."

// The commands of the tutorial work with free ports, and print what it shows.
func TestTheCommandsOfTheTutorial(t *testing.T) {
	longtest.Require(t)
	for _, program := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("it needs %s", program)
		}
	}
	page, err := os.ReadFile(root + "/docs/running/ship.md")
	if err != nil {
		t.Fatal(err)
	}
	block := func(language string) string {
		return regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindStringSubmatch(string(page))[1]
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-c", withFreePorts(t, block("sh")))
	shell.Dir, shell.Stderr, shell.WaitDelay = root, t.Output(), time.Second
	shell.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	out, err := shell.Output()
	if err != nil || !strings.HasPrefix(string(out), "version 1\nversion 2\nversion 3\nthird\n") {
		t.Fatalf("the commands give %v:\n%s", err, out)
	}
	number := regexp.MustCompile(`\d+`)
	for line := range strings.Lines(number.ReplaceAllString(block("text"), "N")) {
		if !strings.Contains(number.ReplaceAllString(string(out), "N"), line) {
			t.Errorf("the output lacks %q:\n%s", line, out)
		}
	}
}

func withFreePorts(t *testing.T, script string) string {
	for _, port := range []string{"7001", "7002", "7003", "8001", "8004"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		script = strings.ReplaceAll(script, "127.0.0.1:"+port, l.Addr().String())
	}
	return script
}
