package guests

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

// Serve keeps an empty file for each name.
func Serve() error {
	http.HandleFunc("PUT /{name}", func(w http.ResponseWriter, r *http.Request) {
		if err := create(url.PathEscape(r.PathValue("name"))); err != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	})
	http.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		files, err := os.ReadDir(".")
		if err != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
		for _, file := range files {
			fmt.Fprintln(w, file.Name())
		}
	})
	return http.ListenAndServe(":8080", nil)
}

func create(file string) error {
	err := os.WriteFile(file, nil, 0o600)
	for _, name := range []string{file, "."} {
		f, openErr := os.Open(name)
		err = errors.Join(err, openErr, f.Sync(), f.Close())
	}
	return err
}

// Client calls the servers on some hosts.
type Client struct{ Hosts []string }

// Add stores a name on a majority of the servers. A name has only ASCII letters and digits.
func (c Client) Add(name string) error {
	_, err := c.ask("PUT", name)
	return err
}

// List returns each name that has been added, at least once.
func (c Client) List() ([]string, error) { return c.ask("GET", "") }

var web = &http.Client{Timeout: time.Second}

// ask sends a request to one server after the other, until a majority has answered.
func (c Client) ask(method, name string) ([]string, error) {
	var answers []string
	for _, host := range c.Hosts {
		request, _ := http.NewRequest(method, "http://"+host+":8080/"+name, nil)
		response, err := web.Do(request)
		if err != nil {
			continue
		}
		body, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err == nil && response.StatusCode == http.StatusOK {
			answers = append(answers, string(body))
		}
		if len(answers) > len(c.Hosts)/2 {
			return strings.Fields(strings.Join(answers, "")), nil
		}
	}
	return nil, errors.New("no majority answers")
}
