package services

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/caulk-go/caulk/service"
)

type table = service.Table[string, string]

type shop struct {
	orders, customers, stock, payments, events table
	bank, mail                                 service.External[string]
	mu                                         *sync.Mutex
}

// steps makes calls until one fails.
type steps struct {
	ctx context.Context
	err error
}

func (c *steps) get(t table, key string) (row string) {
	if c.err == nil {
		row, c.err = t.Get(c.ctx, key)
		if errors.Is(c.err, service.ErrNotFound) {
			c.err = nil
		}
	}
	return row
}

func (c *steps) put(t table, key, row string) {
	if c.err == nil {
		c.err = t.Put(c.ctx, key, row)
	}
}

func (c *steps) request(e service.External[string], key, what string) {
	if c.err == nil {
		_, c.err = e.Request(c.ctx, "Request", key, what)
	}
}

func payment(c *steps, s shop, id string) {
	if c.get(s.orders, id) != "done" {
		c.request(s.bank, id, id)
		c.put(s.orders, id, "done")
	}
}

// twelve makes the twelve calls of an order in a shop.
func twelve(c *steps, s shop, id string) { fulfil(c, s, id, "paid") }

// stamped writes the time into a row, so that all attempts differ.
func stamped(c *steps, s shop, id string) { fulfil(c, s, id, time.Now().Format(time.RFC3339Nano)) }

func fulfil(c *steps, s shop, id, event string) {
	if c.get(s.orders, id) == "done" {
		return
	}
	address := c.get(s.customers, "ann")
	c.get(s.stock, id)
	c.put(s.stock, id, "reserved")
	c.put(s.payments, id, "begun")
	c.request(s.bank, id, id)
	c.put(s.payments, id, "done")
	c.put(s.events, id, event)
	c.request(s.mail, id, address)
	c.put(s.events, id+" mail", "sent")
	c.put(s.orders, id, "done")
	c.put(s.events, id+" order", "done")
}

// thirty is a saga. It skips each of five stages that is marked as done.
func thirty(c *steps, s shop, id string) {
	if c.get(s.orders, id) == "done" {
		return
	}
	address := c.get(s.customers, "ann")
	c.get(s.customers, "prices")
	c.get(s.stock, id)
	c.put(s.stock, id, "reserved")
	c.put(s.payments, id, "begun")
	c.request(s.bank, id, id)
	c.put(s.payments, id, "done")
	for _, stage := range []string{"invoice", "label", "pickup", "points", "receipt"} {
		if c.get(s.events, id+stage) == "" {
			c.get(s.customers, stage)
			c.request(s.mail, id+stage, stage+address)
			c.put(s.events, id+stage, "done")
		}
	}
	c.put(s.orders, id, "done")
	c.put(s.events, id, "done")
}

// twice has a bug that needs one fault: it sends no idempotency key in its last calls.
func twice(c *steps, s shop, id string) {
	thirty(c, s, id)
	if c.err != nil {
		return
	}
	err := s.stock.Insert(c.ctx, "fee", "")
	if err == nil {
		if _, err := s.bank.Request(c.ctx, "Request", "", "fee"); err != nil {
			c.request(s.bank, "", "fee")
		}
	}
}

// closure ends with a call whose function can depend on the whole history of its caller.
func closure(c *steps, s shop, id string) {
	thirty(c, s, id)
	if c.err == nil {
		_, c.err = s.orders.Update(c.ctx, id, func(row *string) error {
			*row = "done"
			return nil
		})
	}
}

// deadline lets a timeout advance the clock.
func deadline(c *steps, s shop, id string) {
	ctx, cancel := context.WithTimeout(c.ctx, time.Second)
	defer cancel()
	c.ctx = ctx
	twelve(c, s, id)
}
