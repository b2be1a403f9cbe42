package gate

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	entryOfIndex = regexp.MustCompile(`(?m)^(failed|unread|unknown|passed): (\S+)`)
	kindOfCaveat = regexp.MustCompile(`(?m)^Caveat \(([a-z-]+)\)`)
	verdictWord  = regexp.MustCompile(`\b(violated|holds|is fixed)\b`)
)

// observeIndex returns the result that caulk show gives to each check in a folder of artifacts.
func observeIndex(s subject, _ facts) facts {
	found := facts{}
	for _, entry := range entryOfIndex.FindAllStringSubmatch(s.mustCaulk("show --verbose .").stdout, -1) {
		found[entry[2]] = entry[1]
	}
	found["the number of checks"] = fmt.Sprint(len(found))
	return found
}

// observeRecorded returns what caulk show prints of each stored report, apart from its wording.
func observeRecorded(s subject, _ facts) facts {
	return s.openEach("*.json", func(file string) string {
		text := s.mustCaulk("show", file).stdout
		var caveats []string
		for _, caveat := range kindOfCaveat.FindAllStringSubmatch(text, -1) {
			caveats = append(caveats, caveat[1])
		}
		hasStory := stepOfStory.MatchString(text) && !strings.Contains(text, "only the moves")
		return fmt.Sprintf("%s, caveats %v, %d steps, story %t", verdictWord.FindString(text), caveats, len(stepOfStory.FindAllString(text, -1)), hasStory)
	})
}

// observeShop runs tests that open a path as plain Go and checkpoints with caveats, and a generated test, which must fail.
func observeShop(s subject, _ facts) facts {
	user := s.keptUser("")
	found := s.runGenerated(user, "shop") // it lends the files, and reports every test that fails
	for name, test := range user.tests(goTest(user, "-vet=off", "-count=1", "-json", "./shop")) {
		if _, isGenerated := found[name]; !isGenerated {
			found[name] = test.action
		}
	}
	return found
}
