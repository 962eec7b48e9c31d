package logs

import (
	"bufio"
	"context"
	"errors"
	"io"
	"iter"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

const maxLineBytes = 1 << 20

type request struct {
	namespace, pod, container string
	options                   cluster.LogOptions
}

// readLines returns the unmasked lines of a log. An error is the last value. It drops the
// incomplete line of a broken stream.
func readLines(ctx context.Context, c Client, r request) iter.Seq2[Line, error] {
	return func(yield func(Line, error) bool) {
		body, err := c.OpenLog(ctx, r.namespace, r.pod, r.container, r.options)
		if err != nil {
			yield(Line{}, err)
			return
		}
		defer body.Close()
		for reader := bufio.NewReader(body); err == nil; {
			var text string
			if text, err = readLine(reader); err != nil && !errors.Is(err, io.EOF) {
				yield(Line{}, err)
			} else if text != "" && !yield(parseLine(text), nil) {
				return
			}
		}
	}
}

// readLine stops storing a line once it is longer than maxLineBytes.
func readLine(reader *bufio.Reader) (string, error) {
	var line []byte
	for {
		part, err := reader.ReadSlice('\n')
		if len(line) <= maxLineBytes {
			line = append(line, part...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return string(line), err
		}
	}
}

func parseLine(text string) Line {
	line := Line{Text: strings.TrimRight(text, "\r\n")}
	stamp, rest, _ := strings.Cut(line.Text, " ")
	if at, err := time.Parse(time.RFC3339Nano, stamp); err == nil {
		line = Line{Time: at, Text: rest}
	}
	if len(text) > maxLineBytes {
		line.Text = "(a line of more than 1 MiB is omitted)"
	}
	return line
}
