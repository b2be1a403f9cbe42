package main

import "github.com/caulk-go/caulk/model"

// Actions lists what the server does without a message: a lease expires, at any time.
func (server) Actions() []model.Action[lock, message] {
	return []model.Action[lock, message]{{Name: "lease expires", Kind: model.Timer, Do: expire}}
}

func expire(l lock) (next lock, sent []envelope, possible bool) {
	if l.Holder == 0 {
		return l, nil, false
	}
	l.Holder = 0
	next, sent = l.grant()
	return next, sent, true
}
