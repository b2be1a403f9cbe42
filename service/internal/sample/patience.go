package sample

import (
	"math/bits"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Parking can hide a bug, such as a poll that sends a reminder again and again, but only from minute 10 to 15. So some random
// executions are patient.

// patientShare is the part of the work that patient executions get, as its inverse.
const patientShare = 8

// patients decides which executions are patient.
type patients struct {
	count  uint
	credit history.Work // the work of all executions, less patientShare times that of the patient ones
}

// next returns the patience of the next execution. Each higher one costs four times as much, and is half as frequent.
func (p *patients) next() rules.Patience {
	const least rules.Patience = 16
	if p.credit <= 0 {
		return 0
	}
	p.count++
	return min(least<<(2*bits.TrailingZeros(p.count)), rules.MaxPatience)
}

func (p *patients) charge(w history.Work, isPatient bool) {
	p.credit += w
	if isPatient {
		p.credit -= patientShare * w
	}
}
