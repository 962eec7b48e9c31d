package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
)

const exitTooWide = 3

var errTooWide = errors.New("wider than the terminal")

func main() {
	var s session
	out := flag.String("out", "picture", "Path of the files, without an extension")
	flag.IntVar(&s.columns, "columns", 80, "Width of the terminal")
	flag.IntVar(&s.rows, "rows", 40, "Height of the terminal. The picture also has the lines that scrolled away")
	flag.IntVar(&s.code, "code", 0, "Expected exit code of the command")
	flag.Func("during", "Also draw the first screen that matches this regular expression", func(text string) (err error) {
		s.during, err = regexp.Compile(text)
		return err
	})
	flag.StringVar(&s.keys, "type", "", `Keys to type after -during has matched; \n is Enter`)
	flag.Parse()
	s.command, s.keys = flag.Args(), strings.ReplaceAll(s.keys, `\n`, "\n")
	during, last, err := s.run()
	if err == nil && during != nil {
		err = save(during, *out+"-during", s.command)
	}
	if err == nil || errors.Is(err, errTooWide) {
		err = errors.Join(err, save(last, *out, s.command))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "picture:", err)
		if errors.Is(err, errTooWide) {
			os.Exit(exitTooWide)
		}
		os.Exit(1)
	}
}

// save writes the screen as a picture and as text, also if it is too wide.
func save(t *terminal, path string, command []string) error {
	picture := darkTheme().draw(t.spans(), t.columns, strings.Join(command, " "))
	if err := errors.Join(os.WriteFile(path+".svg", []byte(picture), 0o644), os.WriteFile(path+".txt", []byte(t.text()), 0o644)); err != nil {
		return err
	}
	if lines := t.findTooWide(); len(lines) > 0 {
		return fmt.Errorf("%s: %w:\n%s", path, errTooWide, strings.Join(lines, "\n"))
	}
	return nil
}
