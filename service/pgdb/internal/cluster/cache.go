package cluster

import (
	"archive/zip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// maxAge limits the use of a cached result of initdb. That also depends on what no key covers, such as the
// locales of the system.
const maxAge = 24 * time.Hour

// cache is a ZIP archive of the data folder that initdb creates, which is far quicker to unpack than to create.
//
// The archive appears by a rename, so programs that run at the same time need no lock. It has checksums, so one
// that is damaged fails to unpack.
type cache struct{ file string }

// openCache returns the cache of this user for the programs in a folder. Its file need not exist.
func openCache(bin string) (cache, error) {
	parent, err := os.UserCacheDir()
	if err != nil {
		return cache{}, err
	}
	folder := filepath.Join(parent, fmt.Sprint("caulk-pgdb-", os.Geteuid()))
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return cache{}, err
	}
	if !isPrivate(folder) { // the settings in an archive can make the server run any program
		return cache{}, fmt.Errorf("other users have access to %s", folder)
	}
	key := fmt.Appendln(nil, bin, initdbFlags, ctypes)
	for _, name := range []string{"initdb", "postgres"} {
		info, err := os.Stat(filepath.Join(bin, name))
		if err != nil {
			return cache{}, err
		}
		key = fmt.Appendln(key, info.Size(), info.ModTime().UnixNano())
	}
	return cache{filepath.Join(folder, fmt.Sprintf("%.16x.zip", sha256.Sum256(key)))}, nil
}

func isFresh(file string) bool {
	info, err := os.Stat(file)
	return err == nil && time.Since(info.ModTime()).Abs() < maxAge
}

// unpack creates the data folder in the folder of a cluster.
func (c cache) unpack(folder string) error {
	archive, err := zip.OpenReader(c.file)
	if err != nil {
		return err
	}
	defer archive.Close()
	root, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	defer root.Close()
	buffer := make([]byte, bufferSize)
	for _, f := range archive.File {
		if err := unpackFile(root, f, buffer); err != nil {
			return err
		}
	}
	return nil
}

const bufferSize = 1 << 18

func unpackFile(root *os.Root, f *zip.File, buffer []byte) error {
	if f.Mode().IsDir() {
		name := filepath.Clean(f.Name)
		if err := root.Mkdir(name, 0o700); err != nil {
			return err
		}
		return handOver(root, name)
	}
	from, err := f.Open()
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := root.OpenFile(f.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.CopyBuffer(struct{ io.Writer }{to}, from, buffer) // File.ReadFrom would allocate a buffer for each file
	return errors.Join(err, to.Close(), handOver(root, f.Name))
}

// store replaces the archive by the data folder of a cluster that has not started yet.
func (c cache) store(folder string) error {
	c.removeOldFiles()
	file, err := os.CreateTemp(filepath.Dir(c.file), "partial")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	if err := errors.Join(pack(file, folder), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), c.file)
}

// removeOldFiles removes the archives of former versions, and what killed programs have left.
func (c cache) removeOldFiles() {
	entries, _ := os.ReadDir(filepath.Dir(c.file))
	for _, e := range entries {
		if file := filepath.Join(filepath.Dir(c.file), e.Name()); !isFresh(file) {
			os.Remove(file)
		}
	}
}

// pack does not compress: expanding would take longer than the rest of a start.
func pack(to io.Writer, folder string) error {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	defer root.Close()
	archive := zip.NewWriter(to)
	err = fs.WalkDir(root.FS(), "data", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			_, err := archive.Create(name + "/")
			return err
		}
		content, err := root.ReadFile(name)
		if err != nil {
			return err
		}
		entry, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
		if err != nil {
			return err
		}
		_, err = entry.Write(content)
		return err
	})
	return errors.Join(err, archive.Close())
}
