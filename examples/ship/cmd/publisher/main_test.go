package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func TestProgram(t *testing.T) {
	sim.Check(t, sim.Options{Isolate: true, Executions: 100}, func(w *sim.World) {
		nodes := sim.Start(w, 4, func(n *sim.Node) (struct{}, error) {
			o := options{id: n.ID, peers: "node1:7000,node2:7000,node3:7000", api: n.Host + ":80", site: "http://node4", data: "data"}
			go func() { w.Fail("the program runs", "%v", run(context.Background(), o)) }()
			return struct{}{}, nil
		})
		nodes.Nodes()[3].Trust() // the site is not under test

		pages, latest := map[string]int{}, 0 // the acknowledged versions, by their texts
		w.Action("submit", 10, func(_ *sim.Node, arg int) {
			text := fmt.Sprint("page ", arg, "\n")
			var version int
			answer, _ := request("POST", "http://node1/page", text) // after an error, it has no version
			if _, err := fmt.Sscanf(answer, "version %d", &version); err == nil {
				pages[text], latest = version, max(latest, version)
			}
		})
		w.Eventually("the site has no outdated page", func() error {
			shown, err := request("GET", "http://node4", "")
			version, isAcknowledged := pages[shown]
			isOutdated := isAcknowledged && version < latest
			isMissing := shown == "" && latest > 0
			if isOutdated || isMissing {
				return fmt.Errorf("it shows %q, and version %d was acknowledged", shown, latest)
			}
			return err
		})
	})
}

func request(method, url, body string) (string, error) {
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	response, err := (&http.Client{Timeout: 3 * time.Second}).Do(r)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}
	text, err := io.ReadAll(response.Body)
	return string(text), err
}
