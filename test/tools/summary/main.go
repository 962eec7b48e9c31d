package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
)

func main() {
	total := flag.Bool("total", false, "Print only the slowest, skipped and failed tests, and the counts")
	flag.Parse()
	if err := run(os.Stdin, os.Stdout, *total); err != nil {
		fmt.Fprintln(os.Stderr, "summary:", err)
		os.Exit(1)
	}
}

func run(in io.Reader, out io.Writer, total bool) error {
	t := newTally()
	for events := json.NewDecoder(in); events.More(); {
		var e event
		if err := events.Decode(&e); err != nil {
			return fmt.Errorf("read the output of go test: %w", err)
		}
		if text := t.add(e); !total {
			fmt.Fprint(out, text)
		}
	}
	if total {
		fmt.Fprint(out, t.format())
	}
	if !t.isGreen() {
		return errors.New("the tests didn't pass")
	}
	return nil
}
