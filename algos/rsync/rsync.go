// Package rsync is the rsync algorithm: Andrew Tridgell and Paul Mackerras, "The
// rsync algorithm", TR-CS-96-05, Australian National University, 1996.
//
// The receiver has an old file, and the sender a new one. The receiver splits its file
// into blocks, and sends two checksums of each: a weak rolling checksum and a strong one.
// The sender looks for these blocks at every offset of its file, and answers with
// instructions: copy block i, or insert this letter.
package rsync

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// Agents.
const (
	receiverID model.ID = iota + 1
	senderID
)

// Message is a message between the sender and the receiver.
type Message = model.Message[Body]

// Body is the content of a message.
type Body interface{ body() }

// Signature is the checksums of the receiver's blocks, in order. A last block
// that is shorter than the others has none.
type Signature struct{ Sums []Sums }

// Delta contains the instructions that build the new file, and its checksum.
type Delta struct {
	Ops   []Op
	Whole string
}

func (Signature) body() {}
func (Delta) body()     {}

// Sums are the checksums of a block.
type Sums struct {
	Weak   int
	Strong string
}

// Op is an instruction: insert a letter or, if the letter is "", copy a block.
type Op struct {
	Letter string
	Block  int
}

// weak returns the sum of the letters modulo 2, where a is 0 and b is 1. So ab and ba collide.
func weak(block string) int {
	sum := 0
	for i := range block {
		sum += int(block[i] - 'a')
	}
	return sum % 2
}

// roll returns the weak checksum of the block at the next offset.
func roll(sum int, out, in byte) int { return (sum + 2 - int(out-'a') + int(in-'a')) % 2 }

// strong models a checksum without collisions.
func strong(s string) string { return s }

// Variant selects rsync's checks.
type Variant struct {
	StrongSums bool // a block matches only if its strong sum does
	WholeSum   bool // the receiver verifies the result, and starts again if it is wrong
}

// File is the state of the receiver.
type File struct {
	Content string
	Changed bool // another process has edited the file during the transfer
	Tries   int
	Done    bool
	Copied  bool // a block of the old file was used
}

type receiver struct {
	Variant
	block   int
	changes bool // the file can be edited once during the transfer
}

func (receiver) Fresh(model.ID, []model.ID, int) (File, []Message) { return File{}, nil }

// Start sets the old file, and starts the transfer.
func (r receiver) Start(f File, content string) (File, []Message) {
	f.Content = content
	return r.begin(f)
}

func (r receiver) begin(f File) (File, []Message) {
	f.Tries++
	var s Signature
	for at := 0; at+r.block <= len(f.Content); at += r.block {
		block := f.Content[at : at+r.block]
		s.Sums = append(s.Sums, Sums{weak(block), strong(block)})
	}
	return f, []Message{{To: senderID, Body: s}}
}

func (r receiver) Receive(f File, m Message) (File, []Message) {
	d, ok := m.Body.(Delta)
	if !ok {
		return f, nil
	}
	result, copied := r.apply(f.Content, d.Ops)
	if r.WholeSum && strong(result) != d.Whole {
		return r.begin(f)
	}
	f.Content, f.Done, f.Copied = result, true, copied
	return f, nil
}

// apply builds the new file from the old one. It skips blocks that no longer exist.
func (r receiver) apply(old string, ops []Op) (result string, copied bool) {
	for _, op := range ops {
		if op.Letter != "" {
			result += op.Letter
		} else if at := op.Block * r.block; at+r.block <= len(old) {
			result += old[at : at+r.block]
			copied = true
		}
	}
	return result, copied
}

// Actions lets another process edit the file once.
func (r receiver) Actions() []model.Action[File, Body] {
	return []model.Action[File, Body]{{Name: "edit", Kind: model.Input, Do: func(f File) (File, []Message, bool) {
		if !r.changes || f.Changed || f.Done || f.Content == "" {
			return f, nil, false
		}
		flipped := map[byte]string{'a': "b", 'b': "a"}[f.Content[0]]
		f.Content, f.Changed = flipped+f.Content[1:], true
		return f, nil, true
	}}}
}

// Label is the file, with a dot once the transfer is complete.
func (receiver) Label(f File) string {
	if f.Done {
		return fmt.Sprintf("%q. ", f.Content)
	}
	return fmt.Sprintf("%q ", f.Content)
}

// Source is the state of the sender: the new file.
type Source string

type sender struct {
	Variant
	block int
}

func (sender) Fresh(model.ID, []model.ID, int) (Source, []Message) { return "", nil }
func (sender) Start(_ Source, content string) (Source, []Message)  { return Source(content), nil }
func (sender) Label(s Source) string                               { return fmt.Sprintf("%q", string(s)) }
func (r sender) Receive(s Source, m Message) (Source, []Message) {
	b, ok := m.Body.(Signature)
	if !ok {
		return s, nil
	}
	return s, []Message{{To: receiverID, Body: Delta{r.delta(string(s), b.Sums), strong(string(s))}}}
}

// delta slides over the new file: where a block of the old one matches, it is
// copied and skipped; elsewhere a letter is sent.
func (r sender) delta(file string, sums []Sums) []Op {
	var ops []Op
	sum, rolling := 0, false // of the block at the current offset
	for at := 0; at < len(file); {
		if at+r.block > len(file) {
			ops, at = append(ops, Op{Letter: file[at : at+1]}), at+1
			continue
		}
		block := file[at : at+r.block]
		if rolling {
			sum = roll(sum, file[at-1], block[r.block-1])
		} else {
			sum = weak(block)
		}
		if i := r.find(sums, sum, block); i >= 0 {
			ops, at, rolling = append(ops, Op{Block: i}), at+r.block, false
			continue
		}
		ops, at, rolling = append(ops, Op{Letter: file[at : at+1]}), at+1, true
	}
	return ops
}

// find returns the first block with these checksums, or -1.
func (r sender) find(sums []Sums, sum int, block string) int {
	for i, s := range sums {
		if s.Weak == sum && (!r.StrongSums || s.Strong == strong(block)) {
			return i
		}
	}
	return -1
}

// equal requires that both files are equal after the transfer.
func equal() model.Property {
	p := model.Always("the copy is the file", func(v model.View) error {
		f, s := model.StateOf[File](v, receiverID), model.StateOf[Source](v, senderID)
		if f.Done && f.Content != string(s) {
			return fmt.Errorf("the receiver ends with %q, but the file is %q", f.Content, string(s))
		}
		return nil
	})
	p.Doc = "when the receiver is done, it has the sender's file"
	return p
}

func copied(v model.View) bool { return model.StateOf[File](v, receiverID).Copied }

func triedAgain(v model.View) bool {
	f := model.StateOf[File](v, receiverID)
	return f.Done && f.Tries > 1
}

func allDone(v model.View) bool { return model.StateOf[File](v, receiverID).Done }
