package lua

import (
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// Digits is the precision with which a number becomes a string. So a time in microseconds loses some.
const Digits = 14

// FormatNumber is C's %g with a precision.
func FormatNumber(n float64, digits int) string {
	text := strconv.FormatFloat(math.Abs(n), 'g', digits, 64)
	if math.IsNaN(n) || math.IsInf(n, 0) {
		text = strings.ToLower(strings.TrimPrefix(text, "+"))
	}
	if math.Signbit(n) {
		return "-" + text
	}
	return text
}

// ToString converts a string or a number.
func ToString(v Value) (text string, ok bool) {
	if n, isNumber := v.(float64); isNumber {
		return FormatNumber(n, Digits), true
	}
	text, ok = v.(string)
	return text, ok
}

// toNumber converts a number, or a string that is one.
func toNumber(v Value) (n float64, ok bool) {
	if text, isText := v.(string); isText {
		return parseNumber(text)
	}
	n, ok = v.(float64)
	return n, ok
}

const spaces = " \t\n\v\f\r"

func parseNumber(text string) (n float64, ok bool) {
	if small, err := strconv.ParseUint(text, 10, 32); err == nil { // most are, and the pattern is slow
		return float64(small), true
	}
	text = strings.Trim(cString(text), spaces)
	n, length := ScanNumber(text)
	return n, length > 0 && length == len(text)
}

var numberSyntax = regexp.MustCompile(`^[-+]?(?i:0x([\da-f]+\.?[\da-f]*|\.[\da-f]+)(p[-+]?\d+)?|(\d+\.?\d*|\.\d+)(e[-+]?\d+)?|infinity|inf|nan)`)

// ScanNumber is C's strtod: it returns the number at the start of a text, and its length, which is 0 if there is none.
func ScanNumber(text string) (n float64, length int) {
	found := strings.ToLower(numberSyntax.FindString(text))
	digits := strings.TrimLeft(found, "+-")
	if strings.HasPrefix(digits, "0x") && !strings.Contains(digits, "p") {
		digits += "p0"
	}
	n, _ = strconv.ParseFloat(digits, 64) // out of range, it is infinite
	if strings.HasPrefix(found, "-") {
		n = math.Copysign(n, -1)
	}
	return n, len(found)
}

// cString returns the part of a string that a function of C sees.
func cString(s string) string {
	before, _, _ := strings.Cut(s, "\x00")
	return before
}

// Truncate converts a number as C does on amd64.
func Truncate(n float64) int64 {
	if math.Abs(n) < 1<<63 {
		return int64(n)
	}
	return math.MinInt64
}

// withSignOfNaN returns the result of an operation. On amd64, a new NaN is negative, and is printed so.
func withSignOfNaN(result, x, y float64) float64 {
	if math.IsNaN(result) && !math.IsNaN(x) && !math.IsNaN(y) {
		return math.Copysign(result, -1)
	}
	return result
}

// power rounds only once if the exponent is an integer, as C does. math.Pow rounds each product.
func power(x, y float64) float64 {
	const precision, largest = 256, 4096
	switch {
	case math.IsNaN(x) && y != 0:
		return x
	case y != math.Trunc(y) || math.Abs(y) > largest || x == 0 || math.IsInf(x, 0) || math.IsNaN(x):
		return math.Pow(x, y)
	}
	product := big.NewFloat(1).SetPrec(precision)
	square := big.NewFloat(x).SetPrec(precision)
	for n := int(math.Abs(y)); n > 0; n /= 2 {
		if n%2 == 1 {
			product.Mul(product, square)
		}
		square.Mul(square, square)
	}
	if y < 0 {
		product.Quo(big.NewFloat(1), product)
	}
	result, _ := product.Float64()
	return result
}
