package group

import (
	"crypto/hmac"
	"crypto/sha256"
)

// signer authenticates messages on an existing server, whose other users can publish to any subject.
// The signature covers the subject, which contains the random ID of the receiving member, and the
// message, which has its epoch and number. So a repeated message can end an attempt, but cannot
// change its states.
//
// The nil signer does nothing: embedded servers accept only connections with the secret.
type signer []byte

func newSigner(secret string) signer { return signer("caulk messages " + secret) }

func (key signer) signature(subject string, data []byte) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(subject + " ")) // subjects contain no spaces
	mac.Write(data)
	return mac.Sum(nil)
}

// size returns the number of bytes that sign adds.
func (key signer) size() int {
	if key == nil {
		return 0
	}
	return sha256.Size
}

// sign returns the data after its signature.
func (key signer) sign(subject string, data []byte) []byte {
	if key == nil {
		return data
	}
	return append(key.signature(subject, data), data...)
}

// verify is the inverse of sign.
func (key signer) verify(subject string, signed []byte) (data []byte, ok bool) {
	if key == nil {
		return signed, true
	}
	n := min(len(signed), sha256.Size)
	return signed[n:], hmac.Equal(signed[:n], key.signature(subject, signed[n:]))
}
