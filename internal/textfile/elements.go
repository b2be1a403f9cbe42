package textfile

import "errors"

// maxElements limits the elements of all lists in a report or a path file. A move can take three bytes in
// the file and takes a hundred in memory, so the size of the file is no limit.
const maxElements = 2_000_000

var errTooLong = errors.New("it has more than 2,000,000 moves or other elements of lists, the limit for a report or a path file: check that it is the right file")

// countElements returns the number of elements in all lists of a JSON text, up to its first error.
func countElements(text []byte) (n int) {
	d := tokensOf(text)
	for n <= maxElements {
		around, _ := d.StackIndex(d.StackDepth())
		token, err := d.ReadToken()
		if err != nil {
			break
		}
		if around == '[' && token.Kind() != ']' {
			n++
		}
	}
	return n
}
