package main

import (
	"flag"
	"fmt"
	"io"
	"os"
)

func main() {
	command := flag.String("command", "", "Command to show in the title bar")
	light := flag.Bool("light", false, "Use a light background")
	flag.Parse()
	colors := darkTheme()
	if *light {
		colors = lightTheme()
	}
	if err := colors.run(os.Stdin, os.Stdout, *command); err != nil {
		fmt.Fprintln(os.Stderr, "picture:", err)
		os.Exit(1)
	}
}

// run draws a terminal with this text.
func (t theme) run(in io.Reader, out io.Writer, command string) error {
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	lines, err := parse(string(text))
	if err != nil {
		return err
	}
	return t.draw(out, lines, command)
}
