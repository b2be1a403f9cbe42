package workers

import (
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
)

// wantStory asserts that a test is violated in at most so many steps, of which one shows the cause.
func wantStory[S any](t *testing.T, test service.Test[S], most int, cause string) {
	t.Helper()
	_, story := service.Explore(t, test)
	steps := regexp.MustCompile(`(?m)^ +\d+  `).FindAllString(story, -1)
	if len(steps) > most || !strings.Contains(story, cause) {
		t.Errorf("want at most %d steps, and %q in\n%s", most, cause, story)
	}
}

func TestStoryOfLeader(t *testing.T) { wantStory(t, leaderTest(false), 25, `"leader" has expired`) }
func TestStoryOfCron(t *testing.T)   { wantStory(t, cronTest(false), 20, "only now") }
