package gate

import (
	"fmt"
	"strconv"
	"testing"
)

// minimumsFile says how many tests TestReleasedTests must compare in each package that drops many.
// It applies to all releases, so a new release whose test helpers need internal code is noticed.
const minimumsFile = "testdata/minimums.txt"

// tally counts the test functions of a release, without their subtests.
type tally struct {
	compared int // pass today or with the release
	dropped  int // need internal code
	skipped  int // are skipped with the release, as long tests are, or by verdicts.txt
	failing  int // fail with the release, too, once they are outside of its repository
}

func (c *tally) add(other tally) {
	c.compared += other.compared
	c.dropped += other.dropped
	c.skipped += other.skipped
	c.failing += other.failing
}

// print writes a line that .ci/atleast shows even if all tests pass.
func (c *tally) print(name string) {
	fmt.Printf("count: %s: %d tests compared, %d dropped, %d skipped, %d fail with the release\n",
		name, c.compared, c.dropped, c.skipped, c.failing)
}

// meets returns an error if a package has compared fewer tests than its entry in minimumsFile.
// Without an entry, minimum is empty, and the package may drop a tenth of its tests.
func (c *tally) meets(minimum string) error {
	if minimum == "" {
		all := c.compared + c.dropped + c.skipped + c.failing
		if c.dropped > all/10 {
			return fmt.Errorf("%d of %d tests are dropped: give the package a minimum in %s", c.dropped, all, minimumsFile)
		}
		return nil
	}
	least, err := strconv.Atoi(minimum)
	if err != nil {
		return fmt.Errorf("%s: %w", minimumsFile, err)
	}
	if c.compared < least {
		return fmt.Errorf("only %d tests are compared, and %s demands %d: "+
			"if a test helper needs internal code, replace that code in asUserFile", c.compared, minimumsFile, least)
	}
	return nil
}

func TestMinimums(t *testing.T) {
	for _, c := range []struct {
		count   tally
		minimum string
		isMet   bool
	}{
		{tally{compared: 9, dropped: 1}, "", true},
		{tally{compared: 8, dropped: 1}, "", false},
		{tally{compared: 5, dropped: 1}, "5", true},
		{tally{compared: 4, dropped: 1, skipped: 1, failing: 1}, "5", false},
		{tally{compared: 5}, "five", false},
	} {
		err := c.count.meets(c.minimum)
		if (err == nil) != c.isMet {
			t.Errorf("%+v with the minimum %q: the error is %v", c.count, c.minimum, err)
		}
	}
}
