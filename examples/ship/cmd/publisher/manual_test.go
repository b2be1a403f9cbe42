package main

import (
	"context"
	"fmt"
	"math/rand/v2"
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

func TestTheCommandsOfTheTutorial(t *testing.T) {
	out := runPage(t, "ship.md")
	if !strings.HasPrefix(out, "version 1\nversion 2\nversion 3\nthird\n") {
		t.Errorf("the commands give:\n%s", out)
	}
}

func TestTheCommandsOfTheUpgrade(t *testing.T) {
	out := runPage(t, "upgrade.md")
	for _, want := range []string{"--- PASS: TestRollout (", "--- PASS: TestUpgradedNodesPublish (", "version 1\nversion 2\nversion 3\nversion 4\nversion 5\nversion 6\n"} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}

// runPage runs the commands of a tutorial with free ports. They must print what it shows.
func runPage(t *testing.T, name string) string {
	longtest.Require(t)
	for _, program := range []string{"bash", "curl", "git"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("it needs %s", program)
		}
	}
	page, err := os.ReadFile(root + "/docs/running/" + name)
	if err != nil {
		t.Fatal(err)
	}
	blocks := func(language string) (text string) {
		for _, match := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
			text += match[1]
		}
		return text
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-c", withFreePorts(t, blocks("sh")))
	shell.Dir, shell.Stderr, shell.WaitDelay = root, t.Output(), time.Second
	shell.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	out, err := shell.Output()
	if err != nil {
		t.Fatalf("the commands give %v:\n%s", err, out)
	}
	number := regexp.MustCompile(`\d+`)
	for line := range strings.Lines(number.ReplaceAllString(blocks("text"), "N")) {
		if !strings.Contains(number.ReplaceAllString(string(out), "N"), strings.TrimSuffix(line, "\n")) {
			t.Errorf("the output lacks %q:\n%s", line, out)
		}
	}
	return string(out)
}

func withFreePorts(t *testing.T, script string) string {
	for _, port := range []string{"7001", "7002", "7003", "8001", "8004"} {
		l := listenOnLowPort(t)
		defer l.Close()
		script = strings.ReplaceAll(script, "127.0.0.1:"+port, l.Addr().String())
	}
	return script
}

// listenOnLowPort takes a free port below 32768. The system gives higher ones to any process that
// asks for port 0, so another test could take such a port before a tutorial has started its node.
func listenOnLowPort(t *testing.T) net.Listener {
	var err error
	for range 100 {
		var l net.Listener
		l, err = net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", 20000+rand.IntN(12000)))
		if err == nil {
			return l
		}
	}
	t.Fatal(err)
	return nil
}
