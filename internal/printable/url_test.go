package printable

import "testing"

func TestURLsHideCredentials(t *testing.T) {
	for list, want := range map[string]string{
		"":                                   "",
		"nats://a:4222":                      "nats://a:4222",
		"nats://ann:secret@a:4222":           "nats://CREDENTIALS@a:4222",
		"ann:secret@a":                       "CREDENTIALS@a",
		"tls://token@a":                      "tls://CREDENTIALS@a",
		"nats://ann:s,e/c@r%et@a":            "nats://CREDENTIALS@a",
		"nats://a, nats://u:p@b,tls://tok@c": "nats://a, nats://CREDENTIALS@b,tls://CREDENTIALS@c",
	} {
		if got := URLs(list); got != want {
			t.Errorf("%q is shown as %q, want %q", list, got, want)
		}
	}
}
