// Package wholefile replaces files atomically: it writes a temporary file in the same folder, and
// then renames it.
package wholefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Follow returns a path without symbolic links. The file itself need not exist.
func Follow(name string) string {
	if path, err := filepath.EvalSymlinks(name); err == nil {
		return path
	}
	if folder, err := filepath.EvalSymlinks(filepath.Dir(name)); err == nil {
		return filepath.Join(folder, filepath.Base(name))
	}
	return name
}

// IsSame reports whether two names belong to the same existing file.
func IsSame(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}

// Probe returns the reason why a file cannot be written, or nil. It does not change the file.
func Probe(path string) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case info.IsDir():
		return errors.New("it is a folder")
	default:
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		if err := f.Close(); err != nil {
			return err
		}
	}
	f, err := Create(path)
	if err != nil {
		return err
	}
	return f.Discard()
}

// Write creates or replaces a file in an existing folder. If it returns an error, the old file is unchanged.
func Write(path string, data []byte) error {
	f, err := Create(path)
	if err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		return errors.Join(err, f.Discard())
	}
	return f.Commit()
}

// File is a file being written. The caller must call Commit or Discard.
type File struct {
	*os.File // the temporary file
	path     string
}

// Create creates a temporary file for path. Its name contains the process ID, so that processes do
// not conflict.
func Create(path string) (*File, error) {
	folder, file := filepath.Split(path)
	name := filepath.Join(folder, fmt.Sprintf(".%s.%d.tmp", file, os.Getpid()))
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return nil, err
	}
	return &File{f, path}, nil
}

// Commit replaces the file, and keeps its mode. If it returns an error, the old file is unchanged.
func (f *File) Commit() error {
	var err error
	if old, missing := os.Stat(f.path); missing == nil {
		err = f.Chmod(old.Mode().Perm())
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), f.path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

// Discard removes the temporary file.
func (f *File) Discard() error {
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// CannotWrite returns an error that contains only the name given by the user, not that of the
// temporary file.
func CannotWrite(name string, err error) error {
	return fmt.Errorf("cannot write %s: %w", name, Bare(err))
}

// Bare returns the reason of a file error, without operation and path.
func Bare(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return path.Err
	}
	if link, ok := errors.AsType[*os.LinkError](err); ok {
		return link.Err
	}
	return err
}
