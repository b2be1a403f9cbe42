package group

import (
	"crypto/hmac"
	"crypto/sha256"
)

// signer authenticates messages on a server, whose other users can publish to any subject.
// The signature covers the subject, which contains the random ID of the receiving member, and the
// message, which has its epoch and number. So a repeated message can end an attempt, but cannot
// change its states.
type signer []byte

const signatureSize = sha256.Size

func newSigner(secret string) signer { return signer("caulk messages " + secret) }

func (key signer) signature(subject string, data []byte) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(subject + " ")) // subjects contain no spaces
	mac.Write(data)
	return mac.Sum(nil)
}

// sign returns the data after its signature.
func (key signer) sign(subject string, data []byte) []byte {
	return append(key.signature(subject, data), data...)
}

// verify is the inverse of sign.
func (key signer) verify(subject string, signed []byte) (data []byte, ok bool) {
	n := min(len(signed), signatureSize)
	return signed[n:], hmac.Equal(signed[:n], key.signature(subject, signed[n:]))
}
