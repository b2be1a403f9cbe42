package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"

	urfave "github.com/urfave/cli/v2"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/wholefile"
)

// mergeCommand combines the reports of shards.
func (p *program) mergeCommand() *urfave.Command {
	return &urfave.Command{
		Name:        "merge",
		Usage:       "combine the reports of the shards of a random search",
		ArgsUsage:   "REPORT...",
		Description: `Reads the reports that explore --search random --shard I/N --json REPORT has written, and shows the shortest violation in any of them. The exit status is 1 if there is a violation, 3 if there is none, and 2 if the reports do not belong together.`,
		Flags:       reportFlags(),
		Action:      p.merge,
	}
}

func (p *program) merge(c *urfave.Context) error {
	var reports []*explorer.Report
	for _, name := range c.Args().Slice() {
		text, err := os.ReadFile(name)
		if err != nil {
			return fmt.Errorf("cannot read %s: %w", name, wholefile.Bare(err))
		}
		r := new(explorer.Report)
		if json.Unmarshal(text, r) != nil || r.Schema != explorer.Schema || r.Shard.Of == 0 {
			return usagef("%s is not the JSON report of a search with --shard", name)
		}
		reports = append(reports, r)
	}
	all, err := explorer.Merge(reports)
	if err != nil {
		return err
	}
	sys, err := p.system(c, &all.Setting)
	if err != nil {
		return err
	}
	outs, err := p.outputs(c, reportOutputs())
	if err != nil {
		return err
	}
	p.status = statusOf(all)
	return outs.deliver(all, func(page *page) { page.report(all, &sys, p.shell("list", all.Flags()...)) })
}

// shardFlag reads --shard.
func shardFlag(c *urfave.Context, order explorer.Search) (s explorer.Shard, err error) {
	if !c.IsSet("shard") {
		return s, nil
	}
	text := c.String("shard")
	number, of, _ := strings.Cut(text, "/")
	s.Number, _ = strconv.Atoi(number) // invalid numbers are out of range
	if s.Of, err = strconv.Atoi(of); err != nil || s.Number < 1 || s.Number > s.Of {
		return s, usagef("--shard %s: it must be I/N with I from 1 to N, such as 3/100", text)
	}
	if order != explorer.Random {
		return s, &usageError{fmt.Sprintf("--shard %s: only a random search has shards", text), "add --search random, or use --machines"}
	}
	return s, nil
}
