package runner_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// proxy is a program for which the manual has a site, in a block with its name.
type proxy struct {
	name  string
	frame string // the rest of its configuration, which keeps it in its folder and on loopback
	args  []string
}

var proxies = []proxy{
	{"nginx", `daemon off; master_process off; pid pid; events {}
		http {
			access_log off; client_body_temp_path body; proxy_temp_path proxy;
			fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
			%s
		}`, []string{"-p", ".", "-e", "stderr", "-c", "config"}},
	{"caddy", "{\nadmin off\n}\n%s", []string{"run", "--adapter", "caddyfile", "--config", "config"}},
}

// start runs the proxy in front of a node, and returns its address.
func (p proxy) start(t *testing.T, node string) string {
	program, err := exec.LookPath(p.name)
	if err != nil {
		program, err = exec.LookPath("/usr/sbin/" + p.name)
	}
	if err != nil {
		t.Skip(err)
	}
	page, err := os.ReadFile("../docs/running/operating.md")
	if err != nil {
		t.Fatal(err)
	}
	free := listen(t, "127.0.0.1:0")
	free.Close()
	address := free.Addr().(*net.TCPAddr)
	_, site, _ := strings.Cut(string(page), "```"+p.name+"\n")
	site, _, _ = strings.Cut(site, "```")
	site = strings.NewReplacer("127.0.0.1:7001", node, "10.0.0.1", "127.0.0.1", "7000", fmt.Sprint(address.Port)).Replace(site)

	cmd := exec.CommandContext(t.Context(), program, p.args...)
	cmd.Dir, cmd.Stderr = t.TempDir(), t.Output()
	cmd.Env = []string{"HOME=" + cmd.Dir}
	if err := os.WriteFile(filepath.Join(cmd.Dir, "config"), fmt.Appendf(nil, p.frame, site), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	return address.String()
}

func TestAStoreBehindTheProxiesOfTheManual(t *testing.T) {
	longtest.Require(t)
	for _, p := range proxies {
		t.Run(p.name, func(t *testing.T) {
			fronts := map[model.ID]string{}
			c := start(t, system(t, "mark7"), func(config *runner.Config) {
				useDefaultTimer(config)
				for id, address := range config.Peers {
					if fronts[id] == "" {
						fronts[id] = p.start(t, address)
					}
					config.Peers[id] = fronts[id]
				}
			})
			value := func(id model.ID) string { return strings.Repeat(fmt.Sprint(id), 1<<20-64) } // a body has at most 1 MiB
			for _, id := range model.IDs(3) {
				c.put(id, int(id), "key", value(id))
				c.expect(id%3+1, "key", value(id))
			}
			c.kill(3)
			c.put(1, 4, "key", value(4))
			c.begin(3, nil)
			c.expect(3, "key", value(4))
		})
	}
}
