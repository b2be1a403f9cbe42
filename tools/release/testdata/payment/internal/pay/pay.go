// Package pay is a part of an application that does not require caulk.
package pay

import "context"

type Orders interface {
	Put(ctx context.Context, id string, paid bool) error
}

func Pay(ctx context.Context, orders Orders, id string) error { return orders.Put(ctx, id, true) }
