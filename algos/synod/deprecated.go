package synod

import (
	"github.com/caulk-go/caulk/algos/internal/former"
	"github.com/caulk-go/caulk/model"
)

// Incarnations is the former name of CrashVector.
//
// Deprecated: Use [CrashVector].
type Incarnations = CrashVector

// Member is the former name of Replica.
//
// Deprecated: Use [Replica].
type Member = Replica

// Recover is the former name of Recovery.
//
// Deprecated: Use [Recovery].
type Recover = Recovery

// Recovered is the former name of RecoveryResponse.
//
// Deprecated: Use [RecoveryResponse].
type Recovered = RecoveryResponse

// Mark4 returns mark4.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark4() model.Algorithm { return former.Algorithm(Marks(), "mark4") }

// Mark4Forgets returns mark4-forgets.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark4Forgets() model.Algorithm { return former.Algorithm(Marks(), "mark4-forgets") }

// Mark4BelowPromise returns mark4-belowpromise.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark4BelowPromise() model.Algorithm { return former.Algorithm(Marks(), "mark4-belowpromise") }

// Mark5 returns mark5.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark5() model.Algorithm { return former.Algorithm(Marks(), "mark5") }

// Mark5ForgetsPromise returns mark5-forgetspromise.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark5ForgetsPromise() model.Algorithm { return former.Algorithm(Marks(), "mark5-forgetspromise") }

// Mark5ForgetsVote returns mark5-forgetsvote.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark5ForgetsVote() model.Algorithm { return former.Algorithm(Marks(), "mark5-forgetsvote") }

// Mark6 returns mark6.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark6() model.Algorithm { return former.Algorithm(Marks(), "mark6") }

// Mark6Promises returns mark6-promises.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark6Promises() model.Algorithm { return former.Algorithm(Marks(), "mark6-promises") }

// Mark6Nonce returns mark6-nonce.
//
// Deprecated: Use [Marks] and [model.FindAlgorithm].
func Mark6Nonce() model.Algorithm { return former.Algorithm(Marks(), "mark6-nonce") }
