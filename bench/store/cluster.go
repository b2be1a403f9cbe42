package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// store says how to run the nodes of a store, and how to put a value.
type store struct {
	name, program string
	flags         func(node int, peers []string, clients string) string // end with the flag for the data folder
	path          string
	text          func(string) any // a key or a value, for JSON
}

func mark7Store(program string) store {
	flags := func(node int, peers []string, clients string) string {
		return fmt.Sprintf("node mark7 --id %d --listen %s --clients %s --peer 1=%s --peer 2=%s --peer 3=%s --data", node+1, peers[node], clients, peers[0], peers[1], peers[2])
	}
	return store{"mark7", program, flags, "/put", func(s string) any { return s }}
}

func etcdStore(program string) store {
	flags := func(node int, peers []string, clients string) string {
		return fmt.Sprintf("--name n%d --listen-peer-urls http://%s --initial-advertise-peer-urls http://%[2]s --listen-client-urls http://%s --advertise-client-urls http://%[3]s "+
			"--initial-cluster n0=http://%s,n1=http://%s,n2=http://%s --data-dir", node, peers[node], clients, peers[0], peers[1], peers[2])
	}
	return store{"etcd", program, flags, "/v3/kv/put", func(s string) any { return []byte(s) }}
}

// cluster is a running store.
type cluster struct {
	store
	dir       string
	clients   []string
	processes []*exec.Cmd
	http      http.Client
}

// start returns when each node has taken a put.
func start(s store) (*cluster, error) {
	addresses, err := freeAddresses(6)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "store")
	if err != nil {
		return nil, err
	}
	c := &cluster{store: s, dir: dir, clients: addresses[3:], http: http.Client{Timeout: 15 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 64}}}
	for node, clients := range c.clients {
		p := exec.Command(s.program, append(strings.Fields(s.flags(node, addresses, clients)), filepath.Join(dir, strconv.Itoa(node)))...)
		if err := p.Start(); err != nil {
			c.stop()
			return nil, err
		}
		c.processes = append(c.processes, p)
	}
	deadline := time.Now().Add(20 * time.Second)
	for node := range c.clients {
		for c.put(node, "first", "v") != nil {
			if time.Now().After(deadline) {
				c.stop()
				return nil, fmt.Errorf("this node takes no put: %s", c.processes[node])
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
	return c, nil
}

func freeAddresses(n int) (addresses []string, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close()
		addresses = append(addresses, l.Addr().String())
	}
	return addresses, nil
}

func (c *cluster) stop() {
	for _, p := range c.processes {
		_ = p.Process.Kill() // it can have ended
		_ = p.Wait()
	}
	os.RemoveAll(c.dir)
}

func (c *cluster) put(node int, key, value string) error {
	body, err := json.Marshal(map[string]any{"key": c.text(key), "value": c.text(value)})
	if err != nil {
		return err
	}
	r, err := c.http.Post("http://"+c.clients[node]+c.path, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer r.Body.Close()
	answer, err := io.ReadAll(r.Body)
	if r.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", r.Status, bytes.TrimSpace(answer))
	}
	return err
}

// cpu returns the CPU time of all nodes so far. It needs Linux.
func (c *cluster) cpu() (total time.Duration, err error) {
	for _, p := range c.processes {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.Process.Pid))
		if err != nil {
			return 0, err
		}
		afterName := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		for _, field := range afterName[11:13] { // utime and stime, in hundredths of a second
			ticks, err := strconv.Atoi(field)
			if err != nil {
				return 0, err
			}
			total += time.Duration(ticks) * 10 * time.Millisecond
		}
	}
	return total, nil
}
