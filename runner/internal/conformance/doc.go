// Package conformance tests that real nodes do only what a search has tried, or say so. It has no code besides its tests.
//
// They run random small agents on nodes under package sim, and replay the traces with package stepper, which shares
// no code for networks with the runner. They need caulk check in place of go test.
package conformance
