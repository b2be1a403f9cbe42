package uploaders

import "testing"

// A nightly job gives a long search a fixed budget, and resumes it. This checkpoint has more than
// 500 states of a system without restarts, whose states are the same in both releases.
func TestResumeKeepsItsProgress(t *testing.T) {
	r := report(t, 3, "explore", "--resume", "testdata/uploads.checkpoint", "--max-states", "100")
	if r.States < 500 {
		t.Errorf("it goes on from %d states, with the notes %q", r.States, r.Notes)
	}
}

// In the stored path, the uploader restarts while it cannot reach the store. The bug is still there.
func TestStoredPathWithARestartInAPartition(t *testing.T) {
	run(t, 1, "replay", "testdata/forgetful.json")
}
