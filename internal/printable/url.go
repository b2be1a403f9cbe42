package printable

import (
	"regexp"
	"strings"
)

var urlStart = regexp.MustCompile(`(^|,)\s*\w+://`)

// URLs returns a list of URLs, separated by commas, with CREDENTIALS in place of each user and
// password, or token. Unlike url.URL.Redacted, it also hides tokens, and accepts invalid URLs.
func URLs(list string) string {
	var shown strings.Builder
	from := 0
	for _, start := range append(urlStart.FindAllStringIndex(list, -1), []int{len(list), len(list)}) {
		address := list[from:start[0]]
		if at := strings.LastIndexByte(address, '@'); at >= 0 {
			address = "CREDENTIALS" + address[at:]
		}
		shown.WriteString(address + list[start[0]:start[1]])
		from = start[1]
	}
	return shown.String()
}
