package apart

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Serve reads orders from in, renders them, and writes the results to out. It returns
// when in ends, or when the process has grown so much that a new one is better. A
// looping template keeps running, so the caller has to kill the process.
//
// memory is the limit in bytes that the process sets for itself before it reads an
// order.
func Serve(in io.Reader, out io.Writer, memory int64) error {
	if err := limitMemory(memory); err != nil {
		return fmt.Errorf("limit the memory of this process to %d bytes: %w", memory, err)
	}
	f, err := newFormat()
	if err != nil {
		return err
	}
	s := &server{format: f, out: out, frames: make(chan []byte), memory: memory}
	ended := make(chan error, 3)
	go func() { ended <- s.listen(in) }()
	go func() { ended <- s.work() }()
	go func() { ended <- watchMemory(memory) }()
	err = <-ended
	if !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}

type server struct {
	*format
	out    io.Writer
	frames chan []byte
	memory int64
}

// listen passes messages on. It also notices when the caller has exited.
func (s *server) listen(in io.Reader) error {
	for {
		frame, err := readFrame(in, 0)
		if err != nil {
			return err
		}
		s.frames <- frame
	}
}

func (s *server) work() error {
	for {
		said := s.render(<-s.frames)
		said.Last = needsRestart(s.memory)
		err := s.write(s.out, said)
		if err != nil {
			return err
		}
		if said.Last {
			return nil
		}
	}
}

func (s *server) render(frame []byte) (said reply) {
	defer func() {
		cause := recover()
		if cause != nil {
			said = reply{Failure: &failure{Text: "the template engine panicked: " + mask.PanicText(cause)}}
		}
	}()
	var o order
	err := s.decodeMessage(frame, &o)
	if err == nil {
		said.Result, err = s.renderChart(o)
	}
	if err != nil {
		return reply{Failure: failureOf(err)}
	}
	said.Result.Values = nil // the caller has them already
	return said
}

func (s *server) renderChart(o order) (*chart.Result, error) {
	c, err := chart.New(o.Files)
	if err != nil {
		return nil, err
	}
	if o.Asks {
		o.Request.Lookup = s.lookup
	}
	return c.Render(context.Background(), o.Request)
}

// lookup sends a lookup to the caller and waits for the answer.
func (s *server) lookup(_ context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
	err := s.write(s.out, reply{Question: &chart.Lookup{
		APIVersion: apiVersion,
		Kind:       kind,
		Namespace:  namespace,
		Name:       name,
	}})
	if err != nil {
		return nil, err
	}
	var a answer
	if err := s.decodeMessage(<-s.frames, &a); err != nil {
		return nil, err
	}
	if a.Error != "" {
		return nil, errors.New(a.Error)
	}
	return a.Object, nil
}
