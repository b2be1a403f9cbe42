// Package flags declares the flags that describe a system, a search, a node or a run, and reads them
// into the options of other packages.
//
// Its functions record errors in the command.Call. After an error, their results must not be used,
// except as arguments of other functions of this package.
package flags

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
)

// value returns the parsed value of a flag, or otherwise if it is not set.
func value[T any](c *command.Call, name string, otherwise T, parse func(string) (T, error)) T {
	if c.String(name) == "" {
		return otherwise
	}
	v, err := parse(c.String(name))
	if err != nil {
		c.Failf("--%s: %s", name, err)
	}
	return v
}

// each calls read for each value of a flag. It adds flag and value to errors other than usage errors.
func each(c *command.Call, name string, read func(text string) error) {
	for _, text := range c.Strings(name) {
		err := read(text)
		if _, usage := errors.AsType[*command.UsageError](err); err != nil && !usage {
			err = command.Usagef("--%s %s: %s", name, text, err)
		}
		c.Check(err)
	}
}

// Number returns the number that a flag is set to, or otherwise if it is not set.
func Number[N int | int64](c *command.Call, name string, min, max, otherwise N) N {
	return value(c, name, otherwise, func(text string) (N, error) {
		n, err := wholeNumber(text, int64(min), int64(max))
		return N(n), err
	})
}

// wholeNumber reads a decimal number from min to max in its usual form. So it rejects leading
// zeros, because many programs read such numbers as octal.
func wholeNumber(text string, min, max int64) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < min || n > max || strconv.FormatInt(n, 10) != text {
		return 0, fmt.Errorf("%q is not a whole number from %d to %d", text, min, max)
	}
	return n, nil
}

func seed(c *command.Call) uint64 {
	n, err := strconv.ParseUint(cmp.Or(c.String("seed"), "0"), 10, 64)
	if err != nil {
		c.Failf("--seed: %q is not a whole number from 0 to %d", c.String("seed"), uint64(math.MaxUint64))
	}
	return n
}

func probability(c *command.Call, name string) float64 {
	p, err := strconv.ParseFloat(cmp.Or(c.String(name), "0"), 64)
	if err != nil || !(p >= 0 && p <= 1) {
		c.Failf("--%s %s is not a probability from 0 to 1", name, c.String(name))
	}
	return p
}

// positiveDuration reads a time such as 90s or 5m.
func positiveDuration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || strings.HasPrefix(text, "+") {
		return 0, fmt.Errorf("%q is not a time, such as 30s, 5m or 1h30m", text)
	}
	if d <= 0 {
		return 0, fmt.Errorf("%s is too short: it must be more than 0", text)
	}
	return d, nil
}

// times reads MIN..MAX.
func times(text string) (from, to time.Duration, err error) {
	first, second, found := strings.Cut(text, "..")
	if !found {
		return 0, 0, fmt.Errorf("it needs two times, such as 1ms..50ms")
	}
	if from, err = time.ParseDuration(first); err != nil || from < 0 {
		return 0, 0, fmt.Errorf("%q is not a time, such as 0s, 5ms or 2s", first)
	}
	if to, err = positiveDuration(second); err != nil {
		return 0, 0, err
	}
	if to < from {
		return 0, 0, fmt.Errorf("%s is after %s", first, second)
	}
	return from, to, nil
}

var sizePattern = regexp.MustCompile(`^((?:0|[1-9]\d*)(?:\.\d+)?)(?: ?(?:([kmgt]i?)b?|b))?$`)

// memorySize reads a size such as 500MB, 1.5g or 2Gi, in upper or lower case. Without a unit, it is in bytes.
func memorySize(text string) (int64, error) {
	parts := sizePattern.FindStringSubmatch(strings.ToLower(text))
	if parts == nil || parts[2] == "" && strings.Contains(text, ".") {
		return 0, fmt.Errorf("%q is not a size, such as 500MB, 1.5GB or 2GiB (kB, MB and GB are powers of 1000, KiB, MiB and GiB of 1024; without a unit, it is in bytes)", text)
	}
	units := map[string]int64{"": 1, "k": 1e3, "m": 1e6, "g": 1e9, "t": 1e12, "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30, "ti": 1 << 40}
	size, _ := new(big.Rat).SetString(parts[1]) // the pattern has checked it
	size.Mul(size, big.NewRat(units[parts[2]], 1))
	bytes := new(big.Int).Quo(size.Num(), size.Denom())
	if !bytes.IsInt64() || bytes.Sign() == 0 {
		return 0, fmt.Errorf("%q is not a size from 1 to %d bytes", text, int64(math.MaxInt64))
	}
	return bytes.Int64(), nil
}
