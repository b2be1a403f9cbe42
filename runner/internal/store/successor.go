package store

import (
	"errors"

	"go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/internal/values/patch"
)

// To write a large base in one transaction takes seconds, and several times its size in memory. So a node writes the journal
// that will succeed the present one in parts, with its next commits. That journal has a base with an empty state, patches
// that each append a chunk of the state, and then the patches of the commits that were made meanwhile. It has the usual
// format, and no reader looks at it before it is complete.

var successorBucket = []byte("successor") // contains its patchBucket

const (
	partSize  = 1 << 20  // what a transaction writes of a successor; a state up to this size needs none
	chunkSize = 64 << 10 // small, because bbolt rewrites the neighbours of what it writes
)

type successor struct {
	journal
	base    []byte       // encoded
	state   *patch.Patch // that it begins with
	written int          // of the state
	later   [][]byte     // the patches since, which are not written yet
}

func newSuccessor(base []byte, state *patch.Patch) *successor {
	return &successor{journal: newJournal(base), base: base, state: state}
}

func (s *successor) isComplete() bool { return s.written == s.state.Size() && len(s.later) == 0 }

// write writes the next patches, until a number of bytes is used.
func (s *successor) write(tx *bbolt.Tx, room int) error {
	parent, err := tx.CreateBucketIfNotExists(successorBucket)
	if err != nil {
		return err
	}
	bucket, err := parent.CreateBucketIfNotExists(patchBucket)
	for err == nil && room > 0 && !s.isComplete() {
		text := s.take()
		room -= len(text)
		err = bucket.Put(s.add(text), text)
	}
	return err
}

// take returns the next patch.
func (s *successor) take() (text []byte) {
	if from := s.written; from < s.state.Size() {
		s.written = min(from+chunkSize, s.state.Size())
		return s.state.Extension(from, s.written).Append(nil)
	}
	text, s.later = s.later[0], s.later[1:]
	s.bytes += len(text)
	return text
}

// succeed puts a complete successor in the place of the journal. The transaction must not have written to it,
// because bbolt moves a bucket as it is on the disk.
func (b *boltFile) succeed(tx *bbolt.Tx) error {
	s := b.journal.next
	b.journal = s.journal
	if err := dropBuckets(tx, baseBucket, patchBucket); err != nil {
		return err
	}
	if err := tx.MoveBucket(patchBucket, tx.Bucket(successorBucket), nil); err != nil {
		return err
	}
	return errors.Join(dropBuckets(tx, successorBucket), putIn(tx, baseBucket, recordKey, s.base))
}

// saveAtOnce makes a successor the journal, with the numbers of a record. Until its last transaction, the file has the previous record.
func (b *boltFile) saveAtOnce(r Record, s *successor) error {
	b.journal.next = s
	for !s.isComplete() {
		err := b.update(func(tx *bbolt.Tx) error {
			var err error
			if s.written == 0 {
				err = dropBuckets(tx, successorBucket)
			}
			if b.journal.chain != nil { // a summary is valid only for its transaction
				err = errors.Join(err, b.journal.summarize(tx, b.journal.last))
			}
			return errors.Join(err, s.write(tx, 8*partSize))
		})
		if err != nil {
			return err
		}
	}
	return b.update(func(tx *bbolt.Tx) error { return errors.Join(b.succeed(tx), b.journal.summarize(tx, r)) })
}
