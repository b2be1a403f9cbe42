package group

import (
	"testing"

	"github.com/caulk-go/caulk/internal/sys/natstest"
)

// A message counts only if it is signed with the secret, for its subject.
func TestUnsignedMessagesAreIgnored(t *testing.T) {
	l, err := connect(Options{Server: natstest.Start(t, "").Address, Secret: "sesame"})
	if err != nil {
		t.Fatal(err)
	}
	defer l.close()
	received := make(chan string, 10)
	if err := l.subscribe("host", func(data []byte) { received <- string(data) }); err != nil {
		t.Fatal(err)
	}
	for _, data := range [][]byte{
		[]byte("unsigned"),
		newSigner("barley").sign("host", []byte("another secret")),
		l.signer.sign("order", []byte("another subject")),
		append(l.signer.sign("host", []byte("changed")), '!'),
		l.signer.sign("host", []byte("signed")),
	} {
		if err := l.conn.Publish(l.prefix+"host", data); err != nil {
			t.Fatal(err)
		}
	}
	if first := <-received; first != "signed" {
		t.Errorf("%q is accepted", first)
	}
}
