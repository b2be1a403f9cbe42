package runner

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/caulk-go/caulk/internal/wholefile"
)

var (
	bucketName = []byte("caulk")
	recordKey  = []byte("record")
	ownerKey   = []byte("identity") // only in firstFormat
)

// boltFile is the default storage. Its file is created with the first record, so a file without a
// record is damaged.
type boltFile struct {
	name    string
	open    func(name string, flag int, mode os.FileMode) (*os.File, error) // os.OpenFile, except in tests
	db      *bbolt.DB
	journal journal
}

// Load reads the record, if the file exists.
func (b *boltFile) Load() (record []byte, err error) {
	defer func() {
		if err != nil && b.db != nil {
			b.db.Close() // releases the lock
		}
	}()
	defer b.catchDamage(&err)()
	if err = checkMetas(b.name); errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		b.db, err = bbolt.Open(b.name, 0o600, &bbolt.Options{Timeout: time.Second, OpenFile: b.open})
	}
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return nil, fmt.Errorf("%s is in use by another process: a node's folder is for one process at a time", b.name)
	case errors.Is(err, os.ErrPermission):
		return nil, fmt.Errorf("cannot open %s: %w", b.name, wholefile.Bare(err))
	case err != nil:
		return nil, damaged(b.name, err)
	}
	return b.read()
}

// catchDamage returns a function to defer, which turns a panic into an error. bbolt can panic on a damaged file, or read
// beyond the end of its mapping.
func (b *boltFile) catchDamage(err *error) func() {
	old := debug.SetPanicOnFault(true)
	return func() {
		debug.SetPanicOnFault(old)
		if p := recover(); p != nil {
			*err = damaged(b.name, fmt.Errorf("%v", p))
		}
	}
}

// read returns the record in the open file.
func (b *boltFile) read() (record []byte, err error) {
	defer b.catchDamage(&err)()
	err = b.db.View(func(tx *bbolt.Tx) error {
		record, err = get(tx.Bucket(bucketName))
		return err
	})
	if err != nil {
		return nil, damaged(b.name, err)
	}
	return record, nil
}

// get returns a copy of the record, because bbolt's slices are valid only in the transaction.
func get(bucket *bbolt.Bucket) ([]byte, error) {
	missing := errors.New("it has no record")
	if bucket == nil {
		return nil, missing
	}
	owner, record := bucket.Get(ownerKey), bucket.Get(recordKey)
	switch {
	case owner != nil && record == nil && bucket.Tx().ID() > firstCommit, owner == nil && len(record) == 0:
		return nil, missing
	case owner != nil:
		return joinFirstRecord(owner, record)
	case isSummary(record):
		return readJournal(bucket.Tx(), record)
	}
	return bytes.Clone(record), nil
}

// firstCommit is the ID of a file's first transaction. In firstFormat, it wrote only the owner.
const firstCommit = 2

// Save writes the record in one transaction.
func (b *boltFile) Save(record []byte) error {
	if b.db == nil {
		if err := b.create(record); err != nil {
			return fmt.Errorf("cannot write %s: %w", b.name, wholefile.Bare(err))
		}
		_, err := b.Load()
		return err
	}
	b.journal = journal{}
	return b.update(putWhole(record))
}

// update makes one transaction durable.
func (b *boltFile) update(write func(*bbolt.Tx) error) (err error) {
	defer b.catchDamage(&err)()
	if err := b.db.Update(write); err != nil {
		return fmt.Errorf("cannot write %s: %w; the node stops, and the data saved before is safe", b.name, wholefile.Bare(err))
	}
	return nil
}

func putWhole(record []byte) func(*bbolt.Tx) error {
	return func(tx *bbolt.Tx) error {
		if err := errors.Join(dropJournal(tx), putIn(tx, bucketName, recordKey, record)); err != nil {
			return err
		}
		return tx.Bucket(bucketName).Delete(ownerKey)
	}
}

func putIn(tx *bbolt.Tx, bucket, key, value []byte) error {
	b, err := tx.CreateBucketIfNotExists(bucket)
	if err != nil {
		return err
	}
	return b.Put(key, value)
}

// create writes a temporary file first, so that the final file is always complete.
func (b *boltFile) create(record []byte) error {
	unfinished := b.name + ".new"
	if err := os.Remove(unfinished); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	db, err := bbolt.Open(unfinished, 0o600, &bbolt.Options{Timeout: time.Second})
	if err != nil {
		return err
	}
	if err := errors.Join(db.Update(putWhole(record)), db.Close()); err != nil {
		return err
	}
	if err := os.Rename(unfinished, b.name); err != nil {
		return err
	}
	return syncFolder(filepath.Dir(b.name))
}

func (b *boltFile) close() error {
	if b == nil || b.db == nil {
		return nil
	}
	if err := b.db.Close(); err != nil {
		return fmt.Errorf("cannot close %s: %w", b.name, wholefile.Bare(err))
	}
	return nil
}

// makeFolder creates a folder and its missing parents, for their owner only. It syncs each parent
// before it creates the next folder, so that a power failure cannot lose a folder in the middle.
func makeFolder(dir string, sync func(dir string) error) error {
	switch info, err := os.Stat(dir); {
	case err == nil && !info.IsDir():
		return errors.New("it is a file")
	case err == nil || !errors.Is(err, os.ErrNotExist):
		return err
	}
	above := filepath.Dir(dir)
	if err := makeFolder(above, sync); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return sync(above)
}

// syncFolder makes the entries of a folder durable. Windows has no such call, and journals them.
func syncFolder(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// A bbolt file has two meta pages, which commits write alternately. The page with the higher
// transaction number refers to the current data. If one is damaged, bbolt silently uses the other,
// and can lose the last commit. This is meant for crashes during a write. But a meta page is far
// smaller than a sector, which disks write atomically. So the runner treats a damaged meta page as
// an error, because the agent must not forget what it has promised.
//
// The layout is that of bbolt's format version 2, in native byte order. After the header of the
// page, there are the magic number, version, page size and flags, with 4 bytes each; the root, a
// sequence, the freelist, the high water mark and the transaction, with 8 bytes each; and the
// FNV-1a checksum of all these.
const (
	metaAt       = 16 // offset in the page
	metaSize     = 64
	metaPageSize = 8
	metaPages    = 40 // the high water mark
	metaChecksum = 56
)

// checkMetas returns an error unless both meta pages are valid, and the file has all its pages.
func checkMetas(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	page := int64(0)
	for number := range int64(2) {
		var meta [metaSize]byte
		_, err := f.ReadAt(meta[:], number*page+metaAt)
		switch {
		case errors.Is(err, io.EOF):
			return errors.New("it is truncated")
		case err != nil:
			return err
		}
		sum := fnv.New64a()
		sum.Write(meta[:metaChecksum])
		if sum.Sum64() != binary.NativeEndian.Uint64(meta[metaChecksum:]) {
			return fmt.Errorf("the checksum of its meta page %d is wrong", number)
		}
		page = int64(binary.NativeEndian.Uint32(meta[metaPageSize:]))
		if uint64(info.Size()/page) < binary.NativeEndian.Uint64(meta[metaPages:]) {
			return errors.New("it is truncated")
		}
	}
	return nil
}
