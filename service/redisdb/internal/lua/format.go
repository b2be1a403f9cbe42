package lua

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// directive is what follows a % in a format.
type directive struct {
	flags     string
	width     int
	precision int // -1 if there is none
	verb      byte
}

var directiveSyntax = regexp.MustCompile(`^([-+ #0]{0,5})([1-9]\d?)?(\.\d{0,2})?([cdiouxXeEfgGqs])`)

// format is string.format, which is C's printf.
func format(a Args) []Value {
	var out strings.Builder
	rest := a.Text(1)
	for i := 2; ; {
		text, after, found := strings.Cut(rest, "%")
		out.WriteString(text)
		if !found {
			return Results(out.String())
		}
		if strings.HasPrefix(after, "%") {
			out.WriteByte('%')
			rest = after[1:]
			continue
		}
		parts := directiveSyntax.FindStringSubmatch(after)
		if parts == nil {
			a.M.Fail("invalid option to 'format'")
		}
		d := directive{flags: parts[1], precision: -1, verb: parts[4][0]}
		d.width, _ = strconv.Atoi(parts[2])
		if parts[3] != "" {
			d.precision, _ = strconv.Atoi(parts[3][1:])
		}
		out.WriteString(d.apply(a, i))
		rest = after[len(parts[0]):]
		i++
	}
}

func (d directive) has(flag string) bool { return strings.Contains(d.flags, flag) }

func (d directive) apply(a Args, i int) string {
	if d.has("#") && d.verb != 'x' && d.verb != 'X' {
		a.M.unsupported("%#" + string(d.verb) + " in string.format")
	}
	switch d.verb {
	case 'q':
		return `"` + strings.NewReplacer(`"`, `\"`, `\`, `\\`, "\n", "\\\n", "\r", `\r`, "\x00", `\000`).Replace(a.Text(i)) + `"`
	case 'c':
		n := a.Number(i)
		if !(math.Abs(n) < 1<<31) {
			n = 0 // as in the conversion to C's int on amd64
		}
		return cString(d.pad(string([]byte{byte(int32(n))})))
	case 's':
		const long = 100
		s := a.Text(i)
		if d.precision < 0 && len(s) >= long {
			return s
		}
		s = cString(s)
		if d.precision >= 0 {
			s = s[:min(d.precision, len(s))]
		}
		return d.pad(s)
	case 'd', 'i', 'o', 'u', 'x', 'X':
		return d.integer(a.Number(i))
	}
	return d.float(a.Number(i))
}

func (d directive) integer(x float64) string {
	n := uint64(Truncate(x))
	sign, base := "", 10
	switch d.verb {
	case 'd', 'i':
		sign = d.sign(int64(n) < 0)
		if int64(n) < 0 {
			n = -n
		}
	case 'o':
		base = 8
	case 'x', 'X':
		base = 16
	}
	if d.verb != 'd' && d.verb != 'i' && x >= 1<<63 {
		n = uint64(Truncate(x-(1<<63))) ^ 1<<63
	}
	if d.has("#") && n != 0 {
		sign = d.inCase("0x")
	}
	digits := d.inCase(strconv.FormatUint(n, base))
	if d.precision < 0 {
		return d.padNumber(sign, digits)
	}
	digits = strings.TrimPrefix(digits, "0")
	return d.pad(sign + fmt.Sprintf("%0*s", d.precision, digits))
}

func (d directive) float(x float64) string {
	sign := d.sign(math.Signbit(x))
	x = math.Abs(x)
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return d.pad(sign + d.inCase(FormatNumber(x, Digits)))
	}
	if d.precision < 0 {
		d.precision = 6
	}
	return d.padNumber(sign, strconv.FormatFloat(x, d.verb, d.precision, 64))
}

func (d directive) inCase(s string) string {
	if d.verb < 'a' {
		return strings.ToUpper(s)
	}
	return s
}

func (d directive) sign(isNegative bool) string {
	switch {
	case isNegative:
		return "-"
	case d.has("+"):
		return "+"
	case d.has(" "):
		return " "
	}
	return ""
}

func (d directive) padNumber(sign, digits string) string {
	if d.has("0") && !d.has("-") {
		digits = fmt.Sprintf("%0*s", max(d.width-len(sign), 0), digits)
	}
	return d.pad(sign + digits)
}

func (d directive) pad(s string) string {
	padding := strings.Repeat(" ", max(d.width-len(s), 0))
	if d.has("-") {
		return s + padding
	}
	return padding + s
}
