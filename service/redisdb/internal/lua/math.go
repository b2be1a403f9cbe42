package lua

import "math"

// mathTable returns the library. The last bit of a transcendental function can differ from C's, as between C libraries.
func (m *Machine) mathTable() *Table {
	const radiansPerDegree = math.Pi / 180
	t := m.Library(map[string]Builtin{
		"abs": unary(math.Abs), "ceil": unary(math.Ceil), "floor": unary(math.Floor), "sqrt": unary(math.Sqrt),
		"exp": unary(math.Exp), "log": unary(math.Log), "log10": unary(log10), "pow": binary(power),
		"sin": unary(math.Sin), "cos": unary(math.Cos), "tan": unary(math.Tan),
		"sinh": unary(math.Sinh), "cosh": unary(math.Cosh), "tanh": unary(math.Tanh),
		"asin": unary(math.Asin), "acos": unary(math.Acos), "atan": unary(math.Atan), "atan2": binary(math.Atan2),
		"deg":  unary(func(x float64) float64 { return x / radiansPerDegree }),
		"rad":  unary(func(x float64) float64 { return x * radiansPerDegree }),
		"fmod": binary(math.Mod), "mod": binary(math.Mod),
		"min":   extreme(func(x, best float64) bool { return x < best }),
		"max":   extreme(func(x, best float64) bool { return x > best }),
		"ldexp": func(a Args) []Value { return Results(math.Ldexp(a.Number(1), a.int(2))) },
		"frexp": func(a Args) []Value {
			fraction, exponent := math.Frexp(a.Number(1))
			return Results(fraction, float64(exponent))
		},
		"modf": func(a Args) []Value {
			whole, fraction := math.Modf(a.Number(1))
			if math.IsInf(whole, 0) {
				fraction = math.Copysign(0, whole)
			}
			return Results(whole, fraction)
		},
	})
	t.Set("pi", math.Pi)
	t.Set("huge", math.Inf(1))
	t.Set("random", Unsupported("math.random"))
	t.Set("randomseed", Unsupported("math.randomseed"))
	return t
}

func unary(f func(float64) float64) Builtin {
	return func(a Args) []Value {
		x := a.Number(1)
		return Results(withSignOfNaN(f(x), x, x))
	}
}

func binary(f func(x, y float64) float64) Builtin {
	return func(a Args) []Value {
		x, y := a.Number(1), a.Number(2)
		return Results(withSignOfNaN(f(x, y), x, y))
	}
}

func extreme(isBetter func(x, best float64) bool) Builtin {
	return func(a Args) []Value {
		best := a.Number(1)
		for i := range a.Values {
			if x := a.Number(i + 1); isBetter(x, best) {
				best = x
			}
		}
		return Results(best)
	}
}

// log10 is exact for powers of ten, as C's is. math.Log10(1000) is less than 3.
func log10(x float64) float64 {
	y := math.Log10(x)
	if whole := math.Round(y); power(10, whole) == x {
		return whole
	}
	return y
}
