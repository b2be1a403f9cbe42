// Package cases contains small clusters with known verdicts. They need caulk check. The module is one of its own, so that they
// see package sim as its users do.
package cases
