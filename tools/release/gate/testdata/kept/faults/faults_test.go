// Package faults has a test of a cluster for each fault of Options.With.
package faults

import (
	"bytes"
	"os"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func TestDiskError(t *testing.T)  { check(t, sim.DiskErrors) }
func TestFullDisk(t *testing.T)   { check(t, sim.FullDisks) }
func TestZeros(t *testing.T)      { check(t, sim.Zeros) }
func TestCorruption(t *testing.T) { check(t, sim.Corruption) }
func TestWipe(t *testing.T)       { check(t, sim.Wipes) }
func TestClockJump(t *testing.T)  { check(t, sim.ClockJumps) }

func check(t *testing.T, fault sim.Faults) {
	sim.Check(t, sim.Options{With: fault}, func(w *sim.World) {
		var log *os.File
		var started time.Time
		stored := 0
		w.Node(func(*sim.Node) {
			started = time.Now()
			text, _ := os.ReadFile("log")
			if len(text) < stored || len(bytes.Trim(text, "x")) > 0 {
				w.Fail("intact", "the log is %q", text)
			}
			log, _ = os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_WRONLY|os.O_SYNC, 0o600)
		})
		w.BeginWhen("up", nil)
		w.Action("append", 3, func(*sim.Node, int) {
			if time.Since(started.Round(0)) < 0 {
				w.Fail("forward", "the clock has gone back")
			}
			if _, err := log.WriteString("x"); err != nil {
				w.Fail("writable", "%v", err)
			}
			stored++
		})
	})
}
