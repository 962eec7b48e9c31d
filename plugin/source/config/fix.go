package config

import (
	"fmt"
	"os"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/atomicfile"
)

// Fixed is a file in which the manifests without a name have received one.
type Fixed struct {
	// Path is the path of the file. Text is its new content.
	Path string
	Text []byte
	// Names are the added names in the order of the file.
	Names []string
}

// insertion is a name to insert into a file.
type insertion struct {
	line, column int // position of the first key of the entry, or of its brace
	key          string
	flow         bool
	name         string
}

// Fix adds names to the manifests of a file and its included files that have none. It
// uses the names that a lenient Load derives. Comments, order and templates stay
// unchanged. The result only contains changed files. If a template produces an entry,
// its position is unknown, and Fix returns an error with the name to add.
func Fix(path string, o LoadOptions) ([]Fixed, error) {
	o = o.withDefaults()
	o.Lenient = true
	texts := map[string]string{}
	read := o.ReadText
	o.ReadText = func(path string) ([]byte, error) {
		data, err := read(path)
		texts[path] = string(data)
		return data, err
	}
	data, err := o.ReadText(path)
	if err != nil {
		return nil, fmt.Errorf("read tazuna file: %w", err)
	}
	l, err := load(data, path, o)
	if err != nil {
		return nil, err
	}
	return l.fix(texts)
}

// fix inserts the missing names into the texts of their files.
func (l *loader) fix(texts map[string]string) ([]Fixed, error) {
	var all []Fixed
	byFile := map[string][]insertion{}
	var order []string
	for _, m := range l.manifests {
		if !m.nameless {
			continue
		}
		if len(byFile[m.File]) == 0 {
			order = append(order, m.File)
		}
		byFile[m.File] = append(byFile[m.File], m.insertion())
	}
	for _, file := range order {
		text, err := insertNames(texts[file], byFile[file])
		if err != nil {
			return nil, fmt.Errorf("%s:%w", file, err)
		}
		f := Fixed{Path: file, Text: []byte(text)}
		for _, i := range byFile[file] {
			f.Names = append(f.Names, i.name)
		}
		all = append(all, f)
	}
	return all, nil
}

// insertion returns the position for the name of an entry.
func (m *entry) insertion() insertion {
	i := insertion{name: m.Name, line: m.from.Line(m.node), column: m.node.Column}
	if yamlio.IsFlow(m.node) {
		i.flow = true
		i.key = "{"
		return i
	}
	first := m.node.Content[0]
	i.line = m.from.Line(first)
	i.column = first.Column
	i.key = first.Value
	return i
}

// insertNames inserts the names into the text. It starts with the last one, so that the
// positions of the others stay valid.
func insertNames(text string, all []insertion) (string, error) {
	lines := strings.SplitAfter(text, "\n")
	for n := len(all) - 1; n >= 0; n-- {
		i := all[n]
		if i.line < 1 || i.line > len(lines) {
			return "", fmt.Errorf("%d: can't edit an entry that a template produces: add name: %s by hand",
				i.line, i.name)
		}
		line := lines[i.line-1]
		at := i.column - 1
		isFromTemplate := at < 0 ||
			at > len(line) ||
			strings.Contains(line[:at], "{{") ||
			strings.HasPrefix(line[at:], "{{") ||
			!strings.HasPrefix(strings.TrimLeft(line[at:], `"'`), i.key)
		if isFromTemplate {
			return "", fmt.Errorf("%d: can't edit an entry that a template produces: add name: %s by hand",
				i.line, i.name)
		}
		switch {
		case i.flow && strings.TrimSpace(line[at+1:]) != "" && strings.TrimSpace(line[at+1:])[0] == '}':
			line = line[:at+1] + "name: " + i.name + line[at+1:]
		case i.flow:
			line = line[:at+1] + "name: " + i.name + ", " + line[at+1:]
		default:
			line = line[:at] + "name: " + i.name + ending(line) + strings.Repeat(" ", at) + line[at:]
		}
		lines[i.line-1] = line
	}
	return strings.Join(lines, ""), nil
}

// ending returns the line ending of the file.
func ending(line string) string {
	if strings.HasSuffix(line, "\r\n") {
		return "\r\n"
	}
	return "\n"
}

// WriteFixed replaces the file atomically and keeps its mode.
func WriteFixed(f Fixed) error {
	info, err := os.Stat(f.Path)
	if err != nil {
		return err
	}
	return atomicfile.Write(f.Path, f.Text, info.Mode().Perm())
}
