package cases

// seen is a variable of the tested package that is not in a test. Its file comes after those of some tests.
var seen = map[int]bool{0: true}

// See reports whether a number is new to this process.
func See(n int) bool {
	defer func() { seen[n] = true }()
	return !seen[n]
}
