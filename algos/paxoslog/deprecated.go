package paxoslog

// Answer is the former name of Response.
//
// Deprecated: Use [Response].
type Answer = Response

// Ask is the former name of Request.
//
// Deprecated: Use [Request].
type Ask = Request

// Lack is the former name of CatchUp.
//
// Deprecated: Use [CatchUp].
type Lack = CatchUp

// Missed is the former name of Chosen.
//
// Deprecated: Use [Chosen].
type Missed = Chosen

// Decided was replaced by Chosen, and does not have its former fields.
//
// Deprecated: Use [Chosen].
type Decided = Chosen
