package wholefile

import (
	"errors"
	"io/fs"
	"os"
	"strconv"
)

// SetAside gives a file a second name that is not in use, NAME.old or NAME.old2 and so on, and
// returns it. The first name stays until a new file takes it, if the file system has links.
func SetAside(name string) (string, error) {
	name = Follow(name)
	for n := 1; ; n++ {
		kept := name + ".old"
		if n > 1 {
			kept += strconv.Itoa(n)
		}
		_, err := os.Lstat(kept)
		switch {
		case err == nil && IsSame(name, kept): // an earlier call has set it aside, and nothing has replaced it
			return kept, nil
		case err == nil:
			continue
		case !errors.Is(err, fs.ErrNotExist):
			return "", err
		}
		if os.Link(name, kept) == nil {
			return kept, nil
		}
		return kept, os.Rename(name, kept)
	}
}
