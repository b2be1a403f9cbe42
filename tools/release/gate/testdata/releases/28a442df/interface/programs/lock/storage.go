package main

import "github.com/caulk-go/caulk/model"

// storage is what the lock protects. It does not know who holds the lock.
type storage struct{}

// file is the state of the storage.
type file struct{ Token int } // of the client that wrote last

// Fresh returns an empty file.
func (storage) Fresh(model.ID, []model.ID, int) (file, []envelope) { return file{}, nil }

// Receive writes the file.
func (storage) Receive(f file, m envelope) (file, []envelope) {
	if m.Body.Token < f.Token {
		return f, []envelope{{To: m.From, Body: message{"Refused", m.Body.Token}}}
	}
	return file{m.Body.Token}, []envelope{{To: m.From, Body: message{"Written", m.Body.Token}}}
}
