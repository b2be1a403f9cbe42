package capfs

import "slices"

type page struct {
	IsCached bool
	IsDirty  bool // it has changed since its last write began
	Records  []record
	Unsynced []record
}

// An inode is what a client knows of a file.
type inode struct {
	capability
	OwesRelease bool
	Generation  int
	Page        page
	Access      access // the access that has no answer yet, if any
}

func (n inode) isBusy() bool {
	return n.Access.Tag != 0
}

func (n inode) isFetching() bool {
	return n.isBusy() && !n.Access.IsWrite
}

func (s *clientState) onUpdate(u update) []message {
	n := &s.Inodes[u.File]
	if !s.isCurrent(u) || u.Sequence <= n.Sequence {
		return nil
	}
	n.capability = capability{Granted: u.Level, Held: max(n.Held, u.Level), Sequence: u.Sequence}
	n.OwesRelease = u.IsRevocation
	n.Generation = u.Generation
	s.Barrier = max(s.Barrier, u.Barrier)
	sent := s.advanceCall()
	return append(sent, s.advanceRevocation(u.File)...)
}

// advanceCall lets a read or an append go on if it has its capability.
func (s *clientState) advanceCall() []message {
	if !s.isCalling() || s.Call.Operation == truncating {
		return nil
	}
	n := s.Inodes[s.Call.File]
	if n.Granted < s.Call.Operation.needs() || n.isFetching() {
		return nil
	}
	if !n.Page.IsCached {
		return s.startAccess(s.Call.File, access{})
	}
	s.finishCall()
	return nil
}

func (s *clientState) finishCall() {
	if s.Call.Operation == appending {
		n := &s.Inodes[s.Call.File]
		r := record{s.Session.Client, s.Call.Call, s.Call.File, n.Generation}
		n.Page.Records = append(slices.Clone(n.Page.Records), r)
		n.Page.Unsynced = append(slices.Clone(n.Page.Unsynced), r)
		n.Page.IsDirty = true
	}
	s.Call = request{}
}

func (s *clientState) startAccess(file int, m access) []message {
	s.LastTag++
	m.Tag = s.LastTag
	m.Session = s.Session
	m.Barrier = s.Barrier
	m.Generation = s.Inodes[file].Generation
	s.Inodes[file].Access = m
	return send(storeOf(file), m)
}

func (s *clientState) startWrite(file int) []message {
	p := &s.Inodes[file].Page
	p.IsDirty = false
	return s.startAccess(file, access{IsWrite: true, Records: p.Records})
}

// onFetched finishes the call even during a revocation, because the client holds its capability until then.
func (a client) onFetched(s *clientState, file int, m fetched) []message {
	n := &s.Inodes[file]
	isOldSession := m.Session != s.Session && a.mistake != readOfOldSession
	if isOldSession || !n.isFetching() || m.Tag != n.Access.Tag {
		return nil
	}
	n.Access = access{}
	n.Page = page{IsCached: true, Records: m.Records}
	s.finishCall()
	return s.advanceRevocation(file)
}

func (a client) onWritten(s *clientState, file int, m written) []message {
	n := &s.Inodes[file]
	if m.Session != s.Session || m.Tag != n.Access.Tag {
		return nil
	}
	n.Access = access{}
	if a.mistake == redirtiedPageCleaned {
		n.Page.IsDirty = false
	}
	if !n.Page.IsDirty {
		s.Application.Synced = slices.Concat(s.Application.Synced, n.Page.Unsynced)
		n.Page.Unsynced = nil
	}
	return s.advanceRevocation(file)
}

// advanceRevocation writes a dirty page back, and answers the revocation when the file is idle and clean.
func (s *clientState) advanceRevocation(file int) []message {
	n := s.Inodes[file]
	if !n.OwesRelease || n.isBusy() {
		return nil
	}
	if n.Page.IsDirty {
		return s.startWrite(file)
	}
	return s.releaseTo(file, n.Granted)
}

func (s *clientState) releaseTo(file int, l level) []message {
	n := &s.Inodes[file]
	n.Granted = l
	n.Held = l
	n.OwesRelease = false
	if l == none {
		n.Page = page{}
	}
	return send(serverID, release{s.Term, n.Sequence, s.Session, file, l})
}

// flush writes a dirty page back, for fsync or in the background.
func flush(file int) clientHandler {
	return func(s clientState) (clientState, []message, bool) {
		if n := s.Inodes[file]; !n.Page.IsDirty || n.isBusy() {
			return s, nil, false
		}
		sent := s.startWrite(file)
		return s, sent, true
	}
}

// drop gives up an idle file to free memory.
func drop(file int) clientHandler {
	return func(s clientState) (clientState, []message, bool) {
		if n := s.Inodes[file]; n.Held == none || n.Page.IsDirty || n.isBusy() {
			return s, nil, false
		}
		sent := s.releaseTo(file, none)
		return s, sent, true
	}
}
