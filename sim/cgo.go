package sim

import (
	"errors"

	"github.com/caulk-go/caulk/internal/harness/nocgo"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/sim/internal/search"
)

// skipForRetry skips the test if an error is the refusal of cgo, and caulk check will run the test again without cgo. If the test
// failed, caulk check could not tell that failure from those of other tests.
func (s *session) skipForRetry(err error) {
	s.Helper()
	r, ok := errors.AsType[*search.Refusal](err)
	if !ok || !r.CallsC {
		return
	}
	isListed := nocgo.Add(nocgo.Refused, nocgo.Test{Package: testcall.Package(), Name: s.Name(), Pattern: s.Pattern()})
	if isListed {
		s.Skip("not checked yet: a node calls C, so caulk check will run this test again without cgo")
	}
}

// confirmRetry tells caulk check that the test also exists without cgo. Unless that arrives, caulk check fails.
func (s *session) confirmRetry() {
	nocgo.Add(nocgo.Retried, nocgo.Test{Package: testcall.Package(), Name: s.Name()})
}
