// Package conformance tests that real nodes do only what a search has tried, or say so. It has no code besides its tests.
//
// They run random small agents on nodes under package sim, and replay the traces with package stepper, which shares
// no code for networks with the runner. They need caulk check in place of go test.
//
// Other tests run a proved lease protocol and its broken twin, and compare the verdict of package
// validate with what has really happened.
package conformance
