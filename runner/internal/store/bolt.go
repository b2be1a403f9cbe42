package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"syscall"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

var (
	bucketName = []byte("caulk")
	recordKey  = []byte("record")
	rosterKey  = []byte(rosterFormat)
	ownerKey   = []byte("identity") // only in firstFormat
)

// boltFile is the default storage. Its file is created with the first record, so a file without a
// record is damaged.
type boltFile struct {
	name    string
	file    *os.File // that of db
	db      *bbolt.DB
	journal journal

	hasSaved bool // in this process

	// The roster changes with most commits, so it is not in the record, whose header is a part of a journal's base.
	roster    []byte        // as Load has found it
	newRoster func() []byte // for each transaction
}

// Load reads the record, if the file exists, and makes sure that it is durable.
func (b *boltFile) Load() (record []byte, err error) {
	defer func() {
		if err != nil && b.db != nil {
			b.db.Close() // releases the lock
		}
	}()
	defer b.catchDamage(&err)()
	err = checkFile(b.name)
	if errors.Is(err, os.ErrNotExist) {
		if target, err := os.Readlink(b.name); err == nil {
			return nil, fmt.Errorf("%s is a link to %s, which does not exist: mount its volume or, for a new node, remove the link", b.name, target)
		}
		return nil, nil
	}
	open := func(name string, flag int, mode os.FileMode) (_ *os.File, err error) {
		b.file, err = os.OpenFile(name, flag, mode)
		return b.file, err
	}
	if err == nil {
		b.db, err = bbolt.Open(b.name, 0o600, &bbolt.Options{Timeout: time.Second, OpenFile: open})
	}
	switch {
	case errors.Is(err, bolterrors.ErrTimeout), err == nil && b.isReplaced():
		return nil, b.inUse()
	case errors.As(err, new(syscall.Errno)): // the file itself can be sound
		return nil, fmt.Errorf("cannot open %s: %w", b.name, wholefile.Bare(err))
	case err != nil:
		return nil, damaged(b.name, err)
	}
	record, err = b.read()
	if err != nil {
		return nil, err
	}
	if err := makeDurable(b.file, b.db.Info().PageSize); err != nil {
		return nil, fmt.Errorf("cannot write %s: %w", b.name, wholefile.Bare(err))
	}
	return record, nil
}

// isReplaced reports whether another process has replaced the file while this one waited for it.
func (b *boltFile) isReplaced() bool {
	opened, err := b.file.Stat()
	named, otherErr := os.Stat(b.name)
	return err == nil && otherErr == nil && !os.SameFile(opened, named)
}

// makeDurable syncs what an earlier process can have left in the cache: the name of the file, and the meta page of its last
// commit. The next commit overwrites pages of the one before that. The meta pages are written again, unchanged, because
// Linux takes a page for clean after its sync has failed.
func makeDurable(file *os.File, pageSize int) error {
	metas := make([]byte, 2*pageSize)
	if _, err := file.ReadAt(metas, 0); err != nil {
		return err
	}
	if _, err := file.WriteAt(metas, 0); err != nil {
		return err
	}
	return cmp.Or(file.Sync(), syncFolder(filepath.Dir(file.Name())))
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
		if err == nil {
			b.roster = bytes.Clone(tx.Bucket(bucketName).Get(rosterKey))
		}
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
	isFirst := !b.hasSaved
	b.hasSaved = true
	if b.db == nil {
		return b.create(record)
	}
	b.journal = journal{}
	if isFirst {
		return b.saveAndShrink(record)
	}
	return b.update(putWhole(record))
}

// update makes one transaction durable.
func (b *boltFile) update(write func(*bbolt.Tx) error) (err error) {
	defer b.catchDamage(&err)()
	if err := b.db.Update(b.withRoster(write)); err != nil {
		return fmt.Errorf("cannot write %s: %w; the node stops, and the data saved before is safe", b.name, wholefile.Bare(err))
	}
	return nil
}

func (b *boltFile) withRoster(write func(*bbolt.Tx) error) func(*bbolt.Tx) error {
	return func(tx *bbolt.Tx) error {
		return errors.Join(write(tx), putIn(tx, bucketName, rosterKey, b.newRoster()))
	}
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

// SetAside copies the File, before the node replaces its state. It returns the name of the copy,
// which has the first free number from the given one: after a restore of the cluster, the numbers
// repeat.
func (s *Store) SetAside(number int) (name string, err error) {
	name = fmt.Sprintf("%s.before-%d", s.bolt.name, number)
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return s.SetAside(number + 1)
	}
	if err == nil {
		err = s.bolt.copyTo(file)
	}
	if err != nil {
		return "", fmt.Errorf("cannot write %s: %w; the node stops, and its data is unchanged", name, wholefile.Bare(err))
	}
	return name, nil
}

// copyTo fills a new file, and closes it. After an error it removes the file, so that no half copy stays.
func (b *boltFile) copyTo(file *os.File) error {
	err := b.db.View(func(tx *bbolt.Tx) error {
		_, err := tx.WriteTo(file)
		return err
	})
	err = cmp.Or(err, file.Sync(), file.Close(), syncFolder(filepath.Dir(file.Name())))
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return nil
}

// Close closes the file, if there is one.
func (s *Store) Close() error {
	b := s.bolt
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
	above := filepath.Dir(filepath.Clean(dir))
	switch info, err := os.Stat(dir); {
	case err == nil && !info.IsDir():
		return errors.New("it is a file")
	case err == nil: // the process that has created it can have ended before the sync
		err = sync(above)
		if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.EROFS) || errors.Is(err, errors.ErrUnsupported) {
			return nil // no node has created a folder there
		}
		return err
	case !errors.Is(err, os.ErrNotExist):
		return err
	}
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
