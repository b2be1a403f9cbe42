// Command store measures mark7 beside etcd, each as three processes on loopback with their default flags, and prints
// a table. It needs the programs caulk and etcd:
//
//	go run ./bench/store -caulk ./caulk
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

// load is a number of clients, each of which puts one value after another, to 100 keys.
type load struct {
	name           string
	clients, nodes int // the clients are spread over the first nodes
	size           int // of their values

	stored, storedSize int // the number and the size of further values
}

// subject is a store under a load.
type subject struct {
	store store
	load  load
}

// comparisons returns the pairs whose figures are meant to be compared.
func comparisons(mark7, etcd store) [][2]subject {
	steady := load{name: "8 clients of one node, 1 kB", clients: 8, nodes: 1, size: 1000}
	crowd := load{name: "48 clients of all nodes, 1 kB", clients: 48, nodes: 3, size: 1000}
	beside := func(values, kB int) subject {
		name := fmt.Sprintf("1 client, 10 bytes, beside %d values of %d kB", values, kB)
		return subject{mark7, load{name: name, clients: 1, nodes: 1, size: 10, stored: values, storedSize: 1000 * kB}}
	}
	return [][2]subject{
		{{mark7, steady}, {etcd, steady}},
		{{mark7, crowd}, {etcd, crowd}},
		{beside(5, 100), beside(50, 100)},
		{beside(500, 1), beside(5000, 1)},
	}
}

func main() {
	caulk := flag.String("caulk", "caulk", "the program caulk")
	etcd := flag.String("etcd", "etcd", "the program etcd")
	duration := flag.Duration("time", 3*time.Second, "of each row")
	only := flag.String("loads", "", "run only the pairs of rows whose first load contains this text")
	flag.Parse()
	fmt.Print("| load | store | puts/s | failed | p50 ms | p99 ms | CPU ms a put |\n|:--|:--|--:|--:|--:|--:|--:|\n")
	for _, pair := range comparisons(mark7Store(*caulk), etcdStore(*etcd)) {
		if !strings.Contains(pair[0].load.name, *only) {
			continue
		}
		results, err := compare(pair, *duration)
		if err != nil {
			fmt.Fprintln(os.Stderr, "store:", err)
			os.Exit(1)
		}
		for i, t := range pair {
			fmt.Printf("| %s | %s | %s |\n", t.load.name, t.store.name, results[i])
		}
	}
}

// compare lets two subjects take turns, so that other work on the machine slows both alike.
func compare(pair [2]subject, duration time.Duration) (results [2]result, err error) {
	var clusters [2]*cluster
	for i, t := range pair {
		clusters[i], err = start(t.store)
		if err != nil {
			return results, err
		}
		defer clusters[i].stop()
		if err := t.load.fill(clusters[i].put); err != nil {
			return results, err
		}
	}
	const turns = 8
	for range turns {
		for i, c := range clusters {
			before, errBefore := c.cpu()
			pair[i].load.run(c.put, duration/turns, &results[i])
			after, errAfter := c.cpu()
			if err := errors.Join(errBefore, errAfter); err != nil {
				return results, err
			}
			results[i].cpu += after - before
		}
	}
	return results, nil
}

type putFunc func(node int, key, value string) error

// fill stores the further values.
func (l load) fill(put putFunc) error {
	errs := make([]error, 16)
	var all sync.WaitGroup
	for client := range errs {
		all.Go(func() {
			for i := client; i < l.stored && errs[client] == nil; i += len(errs) {
				errs[client] = put(0, fmt.Sprint("stored", i), valueOf(client, i, l.storedSize))
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

func valueOf(client, number, size int) string { return fmt.Sprintf("%2d%*d", client, size-2, number) }

// run runs the clients, and adds to a result.
func (l load) run(put putFunc, duration time.Duration, r *result) {
	first := len(r.times) // so that no value is written twice
	var mu sync.Mutex
	var all sync.WaitGroup
	began := time.Now()
	for client := range l.clients {
		all.Go(func() {
			for i := first; time.Since(began) < duration; i++ {
				sent := time.Now()
				err := put(client%l.nodes, fmt.Sprint("k", (client+i)%100), valueOf(client, i, l.size))
				mu.Lock()
				if err == nil {
					r.times = append(r.times, time.Since(sent))
				} else {
					r.failed++
				}
				mu.Unlock()
			}
		})
	}
	all.Wait()
	r.took += time.Since(began)
	slices.Sort(r.times)
}

type result struct {
	times     []time.Duration // of the puts that have succeeded, sorted
	failed    int
	took, cpu time.Duration
}

// String returns the cells of a row.
func (r result) String() string {
	n := len(r.times)
	if n == 0 {
		return fmt.Sprintf("0 | %d | | |", r.failed)
	}
	return fmt.Sprintf("%.0f | %d | %.1f | %.1f | %.2f", float64(n)/r.took.Seconds(), r.failed,
		1000*r.times[n/2].Seconds(), 1000*r.times[n*99/100].Seconds(), 1000*r.cpu.Seconds()/float64(n))
}
