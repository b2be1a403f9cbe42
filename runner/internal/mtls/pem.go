package mtls

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/caulk-go/caulk/internal/textfile"
)

// contents contains the text of each file.
type contents struct{ cert, key, ca, clientCA string }

// read returns the text of the files up to the first that cannot be read.
func (f Files) read() (c contents, err error) {
	texts := []*string{&c.cert, &c.key, &c.ca, &c.clientCA}
	for i, name := range []string{f.Cert, f.Key, f.CA, f.ClientCA} {
		if name != "" && err == nil {
			*texts[i], err = readPEM(name)
		}
	}
	return c, err
}

const (
	begin   = "-----BEGIN "
	convert = "it must be PEM, which starts with -----BEGIN; openssl converts DER and PKCS #12"
)

// readPEM returns the text of a file as package pem needs it. It repairs what editors, pasting and
// joining of files do: other line ends, indentation, byte order marks and a missing last line end.
func readPEM(name string) (string, error) {
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
		return "", fmt.Errorf("cannot read %s: it must be a regular file, because the node reads it repeatedly", name)
	}
	text, err := textfile.Read(name, textfile.Config)
	if errors.Is(err, textfile.ErrBinary) {
		return "", fmt.Errorf("%s is not text: %s", name, convert)
	}
	if err != nil {
		return "", err
	}
	var b strings.Builder
	isBreak := func(r rune) bool { return r == '\n' || r == '\r' || r == '\uFEFF' }
	for line := range strings.FieldsFuncSeq(strings.ReplaceAll(string(text), begin, "\n"+begin), isBreak) {
		b.WriteString(strings.TrimSpace(line) + "\n")
	}
	return b.String(), nil
}

// blocks returns the PEM blocks of a file. Unlike pem.Decode, it does not skip damaged ones.
func blocks(name, text string) ([]*pem.Block, error) {
	var all []*pem.Block
	block, rest := pem.Decode([]byte(text))
	for ; block != nil; block, rest = pem.Decode(rest) {
		all = append(all, block)
	}
	if len(all) != strings.Count(text, begin) || strings.HasPrefix(string(rest), "-") {
		return nil, fmt.Errorf("%s is incomplete or damaged: write it again", name)
	}
	return all, nil
}

// certificates returns the certificates in a file. There is at least one.
func certificates(name, text string) ([]*x509.Certificate, error) {
	all, err := blocks(name, text)
	if err != nil {
		return nil, err
	}
	var list []*x509.Certificate
	for _, block := range all {
		if block.Type != "CERTIFICATE" {
			continue
		}
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("certificate %d in %s is invalid: %w", len(list)+1, name, err)
		}
		list = append(list, certificate)
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%s contains no certificate: %s", name, convert)
	}
	return list, nil
}

// keyPair returns the node's certificate with its key.
func keyPair(files Files, found contents) (pair tls.Certificate, err error) {
	all, err := blocks(files.Key, found.key)
	if err != nil {
		return pair, err
	}
	hasKey := false
	for _, block := range all {
		if block.Type == "ENCRYPTED PRIVATE KEY" || block.Headers["DEK-Info"] != "" {
			return pair, fmt.Errorf("the key in %s has a passphrase: remove it with openssl pkey", files.Key)
		}
		hasKey = hasKey || strings.HasSuffix(block.Type, "PRIVATE KEY")
	}
	if !hasKey {
		return pair, fmt.Errorf("%s contains no private key: %s", files.Key, convert)
	}
	pair, err = tls.X509KeyPair([]byte(found.cert), []byte(found.key))
	if err != nil {
		return pair, fmt.Errorf("%s is not the key of the first certificate in %s: %w", files.Key, files.Cert, err)
	}
	return pair, nil
}
