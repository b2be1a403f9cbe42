package authority_test

import (
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/sys/authority"
)

func TestIssue(t *testing.T) {
	a := authority.New()
	for _, c := range []struct {
		pair  authority.Pair
		valid bool
	}{
		{a.Issue("agent-1", time.Hour), true},
		{a.Issue("agent-1", -time.Hour), false},
		{a.Issue("agent-2", time.Hour), false},
		{authority.New().Issue("agent-1", time.Hour), false},
	} {
		pair, err := tls.X509KeyPair(c.pair.Cert, c.pair.Key)
		if err != nil {
			t.Fatal(err)
		}
		_, err = pair.Leaf.Verify(x509.VerifyOptions{DNSName: "agent-1", Roots: a.Client(c.pair).RootCAs})
		if (err == nil) != c.valid {
			t.Errorf("%v of %v until %v: %v", pair.Leaf.DNSNames, pair.Leaf.Issuer, pair.Leaf.NotAfter, err)
		}
	}
}
