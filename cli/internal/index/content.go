package index

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/internal/textfile"
)

// content is what a file holds.
type content int

const (
	foreign     content = iota // no result
	ofOutcome                  // the outcome of a check
	ofReport                   // the JSON report of a command
	otherOutput                // a page, a path or a report in another format, whose result the index does not read
	unreadable                 // perhaps results
)

var (
	resultSchema = regexp.MustCompile(`(?i)caulk\\?/(outcome|report|diff|twins|validate|run)\\?/`)
	archiveName  = regexp.MustCompile(`\.(zip|tar|tgz|gz|bz2|xz|zst|7z|rar)$`)
	outputName   = regexp.MustCompile(`\.(json|html|xml|sarif)$`)

	// outputSign matches what every release writes into its other outputs. The word caulk alone
	// is no sign, because other tools print the names of users' packages.
	outputSign = regexp.MustCompile(strings.Join([]string{
		`"caulk\\?/\w+\\?/v\d+"`,             // the schema of a path, a plan or a trace
		`<title>caulk</title>`,               // a page
		`classname="caulk\.`,                 // JUnit
		`"driver":\s*\{\s*"name":\s*"caulk"`, // SARIF
	}, "|"))
)

func isNamedJSON(file string) bool { return strings.Contains(strings.ToLower(file), ".json") }

// contentOf looks at a regular file. It returns the text of an outcome or a report. An error says why a file is unreadable, or
// why one that has the name of an outcome cannot be read.
func contentOf(name string) (_ content, text []byte, _ error) {
	plain := textfile.PlainName(filepath.Base(name))
	if strings.HasSuffix(plain, outcome.File) {
		text, err := textfile.Read(name, textfile.Report)
		return ofOutcome, text, err
	}
	head, err := headOf(name)
	isArchive := archiveName.MatchString(plain) || beginsArchive(head)
	head = slices.DeleteFunc(head, func(b byte) bool { return b == 0 }) // so the ASCII in UTF-16 looks like itself
	switch {
	case err != nil:
		return unreadable, nil, errors.New("it cannot be read: " + wholefile.Bare(err).Error())
	case isArchive:
		return unreadable, nil, errors.New("it is an archive: unpack it, and remove it")
	case isNamedJSON(plain) || resultSchema.Match(head):
		if c, text, err := contentOfJSON(name); c != foreign {
			return c, text, err
		}
	}
	if !outputName.MatchString(plain) {
		return foreign, nil, nil
	}
	if bytes.Contains(head, []byte("sarif-2.1.0")) { // the name of its tool comes after all results
		head, err = textfile.Read(name, textfile.Report)
		if err != nil {
			return unreadable, nil, err
		}
	}
	if outputSign.Match(head) {
		return otherOutput, nil, nil
	}
	return foreign, nil, nil
}

const headSize = 4096

// headOf returns the beginning of a file.
func headOf(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, headSize))
}

// beginsArchive reports whether a file begins like an archive. It looks into gzip, because go test writes its profiles in that format.
func beginsArchive(head []byte) bool {
	if packed, err := gzip.NewReader(bytes.NewReader(head)); err == nil {
		head, _ = io.ReadAll(io.LimitReader(packed, headSize)) // the rest of the file is missing
		return resultSchema.Match(head) || isTar(head)
	}
	signatures := []string{"PK\x03\x04", "BZh91AY&SY", "\xfd7zXZ", "\x28\xb5\x2f\xfd", "7z\xbc\xaf", "Rar!\x1a"} // zip, bzip2, xz, zstd, 7z, rar
	return isTar(head) || slices.ContainsFunc(signatures, func(s string) bool { return bytes.HasPrefix(head, []byte(s)) })
}

func isTar(head []byte) bool {
	const signatureAt = 257
	return len(head) > signatureAt && bytes.HasPrefix(head[signatureAt:], []byte("ustar"))
}

// contentOfJSON is contentOf for a file that should be JSON. Such a file is foreign only if it begins with a whole value, as a trace
// and the log of go test -json do, and has no sign of a result.
func contentOfJSON(name string) (_ content, text []byte, _ error) {
	text, err := textfile.Read(name, textfile.Report)
	if err != nil {
		return unreadable, nil, err
	}
	var head struct{ Schema string }
	err = textfile.Unmarshal(text, &head)
	switch {
	case err == nil && head.Schema == outcome.Schema:
		return ofOutcome, text, nil
	case err == nil && resultSchema.MatchString(head.Schema):
		return ofReport, text, nil
	}
	beginsWithValue := json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)) == nil
	hasSign := bytes.Contains(text, []byte(`"verdict"`)) || resultSchema.Match(text)
	switch {
	case beginsWithValue && !hasSign:
		return foreign, nil, nil
	case err != nil:
		return unreadable, nil, errors.New("it may be a damaged report: " + err.Error())
	}
	return unreadable, nil, errors.New("it looks like a result, but its schema is not that of a report of caulk")
}
