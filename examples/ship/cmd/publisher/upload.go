package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/caulk-go/caulk/examples/ship"
	"github.com/caulk-go/caulk/model"
)

type uploader struct{ url string }

// upload plays the site. It tries once: after an error, the desk makes the next offer.
func (u uploader) upload(ctx context.Context, m model.Message[ship.Msg]) ([]ship.Msg, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	token, page := m.Body.Token, m.Body.Page
	r, err := http.NewRequestWithContext(ctx, http.MethodPut, fmt.Sprint(u.url, "?token=", token), strings.NewReader(page.Text))
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	return []ship.Msg{{Type: "Stored", Token: token, Page: ship.Page{Version: page.Version}}}, nil
}
