package model_test

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

func ExampleSend() {
	fmt.Printf("%+v\n", model.Send(3, "commit"))
	// Output: [{From:0 To:3 Body:commit}]
}

func ExampleMessage_Reply() {
	type Ping struct{}
	type Pong struct{ N int }
	m := model.Message[any]{From: 1, To: 2, Body: Ping{}}
	fmt.Printf("%+v\n", m.Reply(Pong{7}))
	// Output: [{From:0 To:1 Body:{N:7}}]
}

func ExampleToAll() {
	fmt.Printf("%+v\n", model.ToAll([]model.ID{3, 1}, "commit"))
	// Output: [{From:0 To:3 Body:commit} {From:0 To:1 Body:commit}]
}

func ExampleToOthers() {
	fmt.Printf("%+v\n", model.ToOthers(2, model.IDs(3), "vote"))
	// Output: [{From:0 To:1 Body:vote} {From:0 To:3 Body:vote}]
}

func ExampleIDSet_Without() {
	var none model.IDSet
	both := none.With(1).With(2)
	fmt.Println(both.Without(1), both.Without(3), none.Without(1), both)
	// Output: map[2:true] map[1:true 2:true] map[] map[1:true 2:true]
}
