package cli_test

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/internal/sys/natstest"
)

// excerpt returns the first submatch of a pattern in a file.
func excerpt(t *testing.T, file, pattern string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(pattern).FindSubmatch(text)
	if match == nil {
		t.Fatalf("%s has no match of %s", file, pattern)
	}
	return string(match[1])
}

// onTwoMachines returns a command that runs a script for ten machines with two, and with a small system.
func onTwoMachines(t *testing.T, script, address string, environment ...string) *exec.Cmd {
	if runtime.GOOS == "windows" {
		t.Skip("it needs sh")
	}
	script = strings.NewReplacer("managers=12", "managers=3", "--machines 10", "--machines 2").Replace(script)
	if !strings.Contains(script, address) {
		t.Fatalf("the script does not use the server of the test: %s", script)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	c := exec.CommandContext(ctx, "sh", "-c", script)
	c.Env = append(os.Environ(), environment...)
	c.WaitDelay = time.Second
	return c
}

// The commands of the guide work, with a server on loopback.
func TestManualOfMachines(t *testing.T) {
	const page = "../docs/algorithms/scale.md"
	dir := t.TempDir()
	ca := authority.New()
	pair := ca.Issue("localhost", time.Hour)
	replacements := []string{`"$TOKEN"`, "hidden"}
	for name, text := range map[string][]byte{"ca.pem": ca.PEM, "server.pem": pair.Cert, "server.key": pair.Key} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
		replacements = append(replacements, name, filepath.Join(dir, name))
	}
	flags := strings.Fields(excerpt(t, page, `(?m)^nats-server (.*)`))
	for i := range flags {
		flags[i] = strings.NewReplacer(replacements...).Replace(flags[i])
	}
	address := natstest.Start(t, "", flags...).Address

	line := strings.ReplaceAll(excerpt(t, page, `(?m)^(caulk explore .*--machines.*)`), "nats.example.org", address)
	first := onTwoMachines(t, "exec "+line, address, "TOKEN=hidden", "CAULK_SECRET=")
	var report strings.Builder
	first.Dir = dir
	first.Stdout = &report
	log, err := first.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	join := ""
	for lines := bufio.NewScanner(io.TeeReader(log, t.Output())); !strings.Contains(join, "caulk join") && lines.Scan(); {
		join = lines.Text()
	}
	if strings.Contains(join, "hidden") {
		t.Errorf("the log shows the token: %s", join)
	}
	second := onTwoMachines(t, "exec "+strings.ReplaceAll(join, "CREDENTIALS", "hidden"), address)
	second.Dir = dir
	if out, err := second.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", join, err, out)
	}
	if err := first.Wait(); err != nil || !strings.Contains(report.String(), "\nholds: ") {
		t.Errorf("%s: %v\n%s", line, err, &report)
	}
}

// The script of the job works, with an address that does not count as loopback, but leads to a server there.
func TestJobForKubernetes(t *testing.T) {
	address := strings.Replace(natstest.Start(t, "").Address, "127.0.0.1", "0.0.0.0", 1)
	script := excerpt(t, "../examples/ci/kubernetes.yml", `(?s)- \|\n(.*)`)
	script = regexp.MustCompile(`nats://\S+`).ReplaceAllString(script, "nats://"+address)
	second := onTwoMachines(t, script, address, "JOB_COMPLETION_INDEX=1", "CAULK_SECRET=sesame")
	second.Stderr = t.Output()
	if err := second.Start(); err != nil {
		t.Fatal(err)
	}
	out, err := onTwoMachines(t, script, address, "JOB_COMPLETION_INDEX=0", "CAULK_SECRET=sesame").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "\nholds: ") || strings.Contains(string(out), "sesame") {
		t.Errorf("the first pod: %v\n%s", err, out)
	}
	if err := second.Wait(); err != nil {
		t.Errorf("the second pod: %v", err)
	}
}
