package rafts

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"os"
)

// journal is a write-ahead log of states. A record is its length, its checksum, and the numbers of the state.
type journal struct {
	file  *os.File
	syncs bool
}

const header = 8

// openJournal returns the last whole record, and cuts off what follows it.
func openJournal(name string, syncs bool) (*journal, State, error) {
	state := State{Vote: nobody, Log: []Entry{{}}}
	file, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	if err != nil {
		return nil, state, err
	}
	content, err := io.ReadAll(file)
	if err != nil {
		return nil, state, err
	}
	rest := content
	for len(rest) >= header {
		end := header + int(binary.BigEndian.Uint32(rest))
		if end == header || end > len(rest) || crc32.ChecksumIEEE(rest[header:end]) != binary.BigEndian.Uint32(rest[4:]) {
			break
		}
		state, rest = decode(rest[header:end]), rest[end:]
	}
	err = file.Truncate(int64(len(content) - len(rest)))
	if err == nil && syncs {
		err = file.Sync() // after a crash of the process, the last record can be whole and still not durable
	}
	return &journal{file, syncs}, state, err
}

func (j *journal) write(s State) {
	numbers := binary.AppendVarint(binary.AppendVarint(nil, int64(s.Term)), int64(s.Vote))
	for _, e := range s.Log {
		numbers = binary.AppendVarint(binary.AppendVarint(numbers, int64(e.Term)), int64(e.Command))
	}
	record := binary.BigEndian.AppendUint32(nil, uint32(len(numbers)))
	record = binary.BigEndian.AppendUint32(record, crc32.ChecksumIEEE(numbers))
	_, err := j.file.Write(append(record, numbers...))
	if err == nil && j.syncs {
		err = j.file.Sync()
	}
	if err != nil {
		panic(fmt.Sprint("a node cannot go on without its disk: ", err))
	}
}

func decode(numbers []byte) State {
	r := bytes.NewReader(numbers)
	next := func() int {
		n, _ := binary.ReadVarint(r) // the checksum is right
		return int(n)
	}
	s := State{Term: next(), Vote: next()}
	for r.Len() > 0 {
		s.Log = append(s.Log, Entry{next(), next()})
	}
	return s
}
