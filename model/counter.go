package model

// Counter is a number that grows without a bound, such as a term or a ballot. Agents, observers and properties
// compare counters, subtract them, and add constants. Their behaviour must not change if the same amount is added to all
// counters of a state, unless one of them is 0.
//
// With explorer.Options.Shift, a search treats states as one that differ only by such a shift, and so can end although
// the counters grow for ever. caulk finds counters by this type, also in unexported fields and in the keys of maps.
type Counter int
