package podlog

import (
	"bufio"
	"context"
	"errors"
	"io"
	"iter"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

const maxLineBytes = 1 << 20

// Client is the part of *cluster.Client that opens logs.
type Client interface {
	OpenLog(ctx context.Context, namespace, pod, container string, o cluster.LogOptions) (io.ReadCloser, error)
}

// Source is a container.
type Source struct{ Namespace, Pod, Container string }

// Line is a line of a log. Its text isn't escaped.
type Line struct {
	Time time.Time
	Text string
}

// readLines returns the unmasked lines of a log. An error is the last value. It drops the
// incomplete line of a broken stream.
func readLines(ctx context.Context, c Client, s Source, options cluster.LogOptions) iter.Seq2[Line, error] {
	return func(yield func(Line, error) bool) {
		body, err := c.OpenLog(ctx, s.Namespace, s.Pod, s.Container, options)
		if err != nil {
			yield(Line{}, err)
			return
		}
		defer body.Close()
		for reader := bufio.NewReader(body); err == nil; {
			var text string
			text, err = readLine(reader)
			line := parseLine(text)
			switch {
			case err != nil && !errors.Is(err, io.EOF):
				yield(Line{}, err)
			case text == "":
			case err != nil && line.Time.IsZero(): // the kubelet has already sent the status 200, so it appends its error
				yield(Line{}, errors.New("the kubelet reports: "+line.Text))
			case !yield(line, nil):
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
