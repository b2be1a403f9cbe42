package store

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// bbolt locks a file, and not its name. These rules make that lock enough:
//
//   - A new file is written as a draft, with a name that no other process uses.
//   - A draft takes the name only if that is free, or if this process has locked the file with it.
//   - The process then locks the new file, and goes on only if no other has written to it.

// draftSuffix follows the name of the file in that of a draft. Digits come after it.
const draftSuffix = ".caulk-draft-"

func (b *boltFile) inUse() error {
	return fmt.Errorf("%s is in use by another process: a node's folder is for one process at a time", b.name)
}

// create writes the first record of a folder.
func (b *boltFile) create(record []byte) error {
	err := b.withDraft(record, func(draft string) error {
		if os.Link(draft, b.name) == nil { // unlike a rename, it replaces nothing
			return nil
		}
		if _, err := os.Stat(b.name); err == nil {
			return os.ErrExist
		}
		return os.Rename(draft, b.name) // the file system has no hard links
	})
	switch {
	case errors.Is(err, os.ErrExist):
		return b.inUse()
	case err != nil:
		return fmt.Errorf("cannot write %s: %w", b.name, wholefile.Bare(err))
	}
	if err := b.reopen(record); err != nil {
		return err
	}
	b.removeDrafts()
	return nil
}

// saveAndShrink makes the first write of a process, which removes any stored queues. bbolt never
// shrinks a file, so a new one replaces a file that is mostly unused. If the new one cannot be
// written, as on a full disk, the old one stays.
func (b *boltFile) saveAndShrink(record []byte) error {
	b.removeDrafts()
	info, err := os.Lstat(b.name)                    // a symbolic link is small, and so is never replaced
	usualSize := int64(4*len(record) + journalSlack) // two journals, each with a base and patches
	if err != nil || info.Size() <= usualSize {
		return b.update(putWhole(record))
	}
	err = b.withDraft(record, func(draft string) error {
		if err := errors.Join(copyOwner(draft, info), os.Chmod(draft, info.Mode())); err != nil {
			return err
		}
		return os.Rename(draft, b.name)
	})
	if err != nil {
		return b.update(putWhole(record))
	}
	defer b.db.Close() // keeps the old file locked until the new one is
	return b.reopen(record)
}

// withDraft writes a complete file with a record, for publish to give it its final name.
func (b *boltFile) withDraft(record []byte, publish func(draft string) error) error {
	draft, err := os.CreateTemp(filepath.Dir(b.name), filepath.Base(b.name)+draftSuffix)
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name()) // after an error, removeDrafts tries again
	open := func(string, int, os.FileMode) (*os.File, error) { return draft, nil }
	db, err := bbolt.Open(draft.Name(), 0o600, &bbolt.Options{Timeout: time.Second, OpenFile: open})
	if err != nil {
		return err
	}
	if err := errors.Join(db.Update(b.withRoster(putWhole(record))), db.Close()); err != nil {
		return err
	}
	return publish(draft.Name())
}

// reopen locks the file that a draft has become, and makes its name durable. Another node can have
// run in between. Its start has then stored another incarnation, and so another record.
func (b *boltFile) reopen(record []byte) error {
	found, err := b.Load()
	if err == nil && !bytes.Equal(found, record) {
		return b.inUse()
	}
	return err
}

// removeDrafts removes what killed processes have left. The file must be locked, so that no draft
// can still be of use. One that stays only takes space.
func (b *boltFile) removeDrafts() {
	folder := filepath.Dir(b.name)
	entries, _ := os.ReadDir(folder)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), filepath.Base(b.name)+draftSuffix) {
			_ = os.Remove(filepath.Join(folder, e.Name()))
		}
	}
}
