package bubble

import "cmp"

// Suspend lets other bubbles be used until Resume. isExact is false if the bubble will not get the random numbers then that it
// would have got now.
func (b *Bubble) Suspend() (isExact bool, err error) {
	if b.number == 0 {
		var main goroutine
		var unreadable error
		err = b.Do(func() { main, unreadable = parseGoroutine(stackDump(false)) })
		err = cmp.Or(err, unreadable)
		b.number = main.bubble
	}
	return b.random == nil || b.random.save(b.rt), err
}

// Resume undoes Suspend.
func (b *Bubble) Resume() {
	if b.random != nil {
		b.random.restore(b.rt)
	}
}
