package call

import "github.com/caulk-go/caulk/model"

// An encoding names the dynamic types of its interface values with their import paths. So whatever
// depends on its length or its hash changes if a package is moved, or becomes package main. The
// Usage, and all that steers a search in such a way, takes the neutral form of an encoding instead.
// See canonical.Codec.Neutral.

// NeutralLocal returns the neutral form of a local state, which can be empty.
func (c *values) NeutralLocal(id model.ID, local string) string {
	if local == "" {
		return local
	}
	_, state := splitLocal(local)
	if neutral := c.states[id-1].Neutral(state); neutral != state {
		return local[:len(local)-len(state)] + neutral
	}
	return local
}

// NeutralBody is NeutralLocal for the body of an envelope.
func (c *values) NeutralBody(body string) string {
	if c.IsSignal(body) {
		return body
	}
	return c.body.Neutral(body)
}

// NeutralMemory is NeutralLocal for a state of the observer.
func (c *values) NeutralMemory(memory string) string { return c.memory.Neutral(memory) }

// localSize returns the bytes that a local state counts in a Usage.
func (c *values) localSize(id model.ID, local string) int { return len(c.NeutralLocal(id, local)) }

// sentSize is localSize for messages.
func (c *values) sentSize(messages []Envelope) (bytes int) {
	for _, m := range messages {
		bytes += len(c.NeutralBody(m.Body))
	}
	return bytes
}

// observedSize is localSize for the arguments and the result of the observer.
func (c *values) observedSize(memory string, e Event) int {
	return 2*len(c.NeutralMemory(memory)) + c.localSize(e.Agent, e.Before) + c.localSize(e.Agent, e.After) + c.sentSize(e.Sent)
}
