package group

import (
	"context"
	"os/exec"
	"slices"
	"time"
)

// child is a process that the host has started.
type child struct {
	command *exec.Cmd
	started time.Time
	ended   context.Context // done when it has ended
}

func (c *child) stop() {
	_ = c.command.Process.Kill() // it can have ended
	<-c.ended.Done()
}

// startChildren replaces the processes on this machine that have ended, and those that do not answer.
func (h *Host) startChildren(began time.Time) error {
	if h.start == nil {
		return nil
	}
	ready := h.ready(began)
	h.children = slices.DeleteFunc(h.children, func(c *child) bool {
		answers := slices.ContainsFunc(ready, func(v visitor) bool { return v.Process == c.command.Process.Pid })
		if !answers && time.Since(began) > patience/5 && time.Since(c.started) > patience {
			c.stop()
		}
		return c.ended.Err() != nil
	})
	address := ""
	if port := h.Port(); port != "" {
		address = "127.0.0.1:" + port
	}
	for len(h.children) < h.members-1 {
		command := h.start(address)
		if err := command.Start(); err != nil {
			return err
		}
		ended, end := context.WithCancel(context.Background())
		go func() {
			_ = command.Wait() // ProcessState has the result
			end()
		}()
		h.children = append(h.children, &child{command, time.Now(), ended})
	}
	return nil
}
