package checkpoint

import (
	"errors"
	"io"
	"os"
	"time"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// Keeper writes checkpoints during a search. Each replaces the previous one. A nil Keeper writes
// none.
type Keeper struct {
	path  string
	every time.Duration
	due   time.Time // the earliest time of the next checkpoint
	err   error     // of the last checkpoint
}

// NewKeeper returns an error if the file cannot be written, or if it exists and is not the checkpoint
// that the search has resumed, which can be empty. every is the time between two checkpoints; 0: a minute.
func NewKeeper(name, resumed string, every time.Duration) (*Keeper, error) {
	k := &Keeper{path: wholefile.Follow(name), every: every}
	if k.every <= 0 {
		k.every = time.Minute
	}
	k.due = time.Now().Add(k.every)
	info, err := os.Stat(k.path)
	if err == nil && !info.IsDir() && !info.Mode().IsRegular() {
		return nil, wholefile.CannotWrite(name, errors.New("it is not a file"))
	}
	if err := wholefile.Probe(k.path); err != nil {
		return nil, wholefile.CannotWrite(name, err)
	}
	if err == nil && info.Size() > 0 && !Is(k.path) {
		return nil, wholefile.CannotWrite(name, errors.New("it exists and is not a checkpoint: choose another name, or remove it"))
	}
	if err == nil && info.Size() > 0 && !wholefile.IsSame(name, resumed) {
		return nil, wholefile.CannotWrite(name, errors.New("it is the checkpoint of an earlier search: resume it, choose another name, or remove it"))
	}
	return k, nil
}

// Save writes a checkpoint. After an error, the previous one remains.
func (k *Keeper) Save(write func(io.Writer) error) {
	if k == nil {
		return
	}
	began := time.Now()
	k.err = k.save(write)
	// Checkpoints may take at most a tenth of the time.
	now := time.Now()
	k.due = now.Add(max(k.every, 10*now.Sub(began)))
}

// IsDue reports whether it is time for the next checkpoint.
func (k *Keeper) IsDue() bool { return k != nil && !time.Now().Before(k.due) }

func (k *Keeper) save(write func(io.Writer) error) error {
	f, err := wholefile.Create(k.path)
	if err != nil {
		return err
	}
	returned := false
	defer func() {
		if !returned { // write panics if another process is lost
			_ = f.Discard()
		}
	}()
	err = write(f)
	returned = true
	if err == nil {
		err = f.Sync()
	}
	if err != nil {
		return errors.Join(err, f.Discard())
	}
	return f.Commit()
}

// Failure returns the error of the last checkpoint, or nil.
func (k *Keeper) Failure() error {
	if k == nil {
		return nil
	}
	return k.err
}
