package engine

// Affords reports whether some budgets suffice for the Spends of an outcome, which can list a budget several
// times. leftOf returns what is left of a budget, or a negative number if it has no limit.
func Affords[Budget comparable](spends []Budget, leftOf func(Budget) int) bool {
	for i, b := range spends {
		left := leftOf(b)
		for _, earlier := range spends[:i] {
			if earlier == b {
				left--
			}
		}
		if left == 0 {
			return false
		}
	}
	return true
}
