package store

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"time"

	"go.etcd.io/bbolt"
)

// checkFile returns an error if the structure of a bbolt file is damaged. The checksum of a record does not cover it, and
// bbolt trusts it: with a wrong list of free pages, it overwrites the record, or writes far beyond the end of the file.
// bbolt's own Tx.Check can crash on such a file, in a goroutine that cannot be guarded.
func checkFile(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := readMetas(f); err != nil {
		return err
	}
	lock, err := bbolt.Open(name, 0o600, &bbolt.Options{Timeout: time.Second, ReadOnly: true}) // so that no other node writes meanwhile
	if err != nil {
		return err
	}
	defer lock.Close()
	meta, err := readMetas(f)
	if err != nil {
		return err
	}
	p := pages{f, uint64(native.Uint32(meta[metaPageSize:])), make([]bool, native.Uint64(meta[metaPages:]))}
	return cmp.Or(p.claim(0, 2), p.checkTree(native.Uint64(meta[metaRoot:])), p.checkFreelist(native.Uint64(meta[metaFreelist:])))
}

var native = binary.NativeEndian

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
	metaAt          = 16 // offset in the page
	metaSize        = 64
	metaPageSize    = 8
	metaRoot        = 16
	metaFreelist    = 32
	metaPages       = 40 // the high water mark
	metaTransaction = 48
	metaChecksum    = 56
)

// readMetas returns the current meta page, or an error unless both are valid, and the file has all its pages.
func readMetas(f *os.File) (current []byte, err error) {
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	page := int64(0)
	for number := range int64(2) {
		meta := make([]byte, metaSize)
		_, err := f.ReadAt(meta, number*page+metaAt)
		switch {
		case errors.Is(err, io.EOF):
			return nil, errors.New("it is truncated")
		case err != nil:
			return nil, err
		}
		sum := fnv.New64a()
		sum.Write(meta[:metaChecksum])
		if sum.Sum64() != native.Uint64(meta[metaChecksum:]) {
			return nil, fmt.Errorf("the checksum of its meta page %d is wrong", number)
		}
		page = int64(native.Uint32(meta[metaPageSize:]))
		if uint64(info.Size()/page) < native.Uint64(meta[metaPages:]) {
			return nil, errors.New("it is truncated")
		}
		if current == nil || native.Uint64(meta[metaTransaction:]) > native.Uint64(current[metaTransaction:]) {
			current = meta
		}
	}
	return current, nil
}

// pages checks that each page has at most one use. Like bbolt, it panics if an offset leaves its page.
type pages struct {
	file   *os.File
	size   uint64
	isUsed []bool
}

// The structures of bbolt's pages. A header is followed by Count elements, or by the IDs of the free pages.
type (
	pageHeader struct {
		ID          uint64
		Kind, Count uint16
		Overflow    uint32 // the number of further pages that belong to it
	}
	leafElement struct{ IsBucket, Offset, KeySize, ValueSize uint32 }
)

const (
	pageHeaderSize = 16
	elementSize    = 16
	branchChild    = 8      // the offset of a page's ID in the element of a branch
	longFreelist   = 0xffff // as Count: the real one precedes the IDs

	branchPage   = 0x01
	leafPage     = 0x02
	freelistPage = 0x10
)

func invalidPage(id uint64) error { return fmt.Errorf("its page %d is invalid", id) }

func (p pages) claim(first, count uint64) error {
	for i := range count {
		if id := first + i; id >= uint64(len(p.isUsed)) || p.isUsed[id] {
			return fmt.Errorf("its page %d does not exist, or is used twice", id)
		}
		p.isUsed[first+i] = true
	}
	return nil
}

// read claims a page, and returns its header and what follows.
func (p pages) read(id uint64) (h pageHeader, body []byte, err error) {
	if err := p.claim(id, 1); err != nil {
		return h, nil, err
	}
	at := int64(id * p.size)
	if err := binary.Read(io.NewSectionReader(p.file, at, pageHeaderSize), native, &h); err != nil {
		return h, nil, err
	}
	if h.ID != id || p.claim(id+1, uint64(h.Overflow)) != nil {
		return h, nil, invalidPage(id)
	}
	body = make([]byte, (1+uint64(h.Overflow))*p.size-pageHeaderSize)
	_, err = p.file.ReadAt(body, at+pageHeaderSize)
	return h, body, err
}

func (p pages) checkTree(id uint64) error {
	h, body, err := p.read(id)
	for i := 0; err == nil && i < int(h.Count); i++ {
		element := body[i*elementSize:]
		switch h.Kind {
		case branchPage:
			err = p.checkTree(native.Uint64(element[branchChild:]))
		case leafPage:
			err = p.checkLeaf(element)
		default:
			err = invalidPage(id)
		}
	}
	return err
}

// checkLeaf checks the element at the start of rest. The value of a bucket begins with its root, or 0 if it has no pages.
func (p pages) checkLeaf(rest []byte) error {
	var e leafElement
	if _, err := binary.Decode(rest, native, &e); err != nil {
		return err
	}
	value := rest[e.Offset:][e.KeySize:][:e.ValueSize]
	if e.IsBucket == 0 || native.Uint64(value) == 0 {
		return nil
	}
	return p.checkTree(native.Uint64(value))
}

func (p pages) checkFreelist(id uint64) error {
	h, ids, err := p.read(id)
	if err != nil || h.Kind != freelistPage {
		return cmp.Or(err, invalidPage(id))
	}
	count := uint64(h.Count)
	if count == longFreelist {
		count, ids = native.Uint64(ids), ids[8:]
	}
	for i := uint64(0); err == nil && i < count; i++ {
		err = p.claim(native.Uint64(ids[8*i:]), 1)
	}
	return err
}
