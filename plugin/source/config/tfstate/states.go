package tfstate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// Source is a named state: a file, or else an object in S3.
type Source struct {
	Name, Path                             string
	Bucket, Key, Region, Profile, Endpoint string
	Workspace, WorkspacePrefix             string
}

// States reads the states of a tazuna.yaml. It is safe for concurrent use. A nil *States has none.
type States struct {
	Sources []Source
	// Files has the input files. nil is the disk.
	Files *git.Tree
	// Run runs a program and returns its output. Without it, states in S3 can't be read.
	Run func(ctx context.Context, name string, args ...string) ([]byte, error)

	mu        sync.Mutex
	read      map[string]map[string]any
	sensitive []string
}

// ReadError marks an error that an unreadable state has caused.
type ReadError struct{ Err error }

// Error returns the text of the wrapped error.
func (e ReadError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e ReadError) Unwrap() error { return e.Err }

// Check validates the name of a state and an address, without reading the state.
func (s *States) Check(name, address string) error {
	if s == nil || !slices.ContainsFunc(s.Sources, func(one Source) bool { return one.Name == name }) {
		return fmt.Errorf("spec.tfstates has no state %q", name)
	}
	_, err := parse(address)
	return err
}

// Lookup returns the value at an address, such as output.vpc_id or aws_subnet.a[0].id.
func (s *States) Lookup(ctx context.Context, name, address string) (any, error) {
	if err := s.Check(name, address); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.read == nil {
		s.read = map[string]map[string]any{}
	}
	for _, one := range s.Sources {
		if one.Name == name && s.read[name] == nil {
			var err error
			s.read[name], err = s.load(ctx, one)
			if err != nil {
				return nil, ReadError{fmt.Errorf("read tfstate %s: %w", name, err)}
			}
		}
	}
	value, sensitive, err := find(s.read[name], address)
	if err != nil {
		return nil, fmt.Errorf("tfstate %s: %w", name, err)
	}
	if sensitive {
		s.sensitive = append(s.sensitive, Text(value))
	}
	return value, nil
}

// Secrets returns the sensitive values that have been looked up.
func (s *States) Secrets() *mask.Secrets {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return mask.NewSecrets(s.sensitive...)
}

func (s *States) load(ctx context.Context, from Source) (state map[string]any, err error) {
	text, err := s.readText(ctx, from)
	if err != nil {
		return nil, err
	}
	state, err = object.DecodeJSON(text)
	if err != nil || state["version"] != int64(4) {
		return nil, errors.New("wanted the JSON of a state with version 4") // err may quote a value
	}
	return state, nil
}

func (s *States) readText(ctx context.Context, from Source) ([]byte, error) {
	if from.Path != "" {
		return s.Files.ReadText(from.Path)
	}
	if s.Run == nil {
		return nil, errors.New("this command is offline, so it doesn't read S3")
	}
	output, err := s.Run(ctx, "aws", from.arguments()...)
	return inputfile.Decode(output), err
}

// arguments are those of the program aws, which knows every kind of login.
func (s Source) arguments() []string {
	key := s.Key
	if s.Workspace != "" && s.Workspace != "default" {
		key = cmp.Or(s.WorkspacePrefix, "env:") + "/" + s.Workspace + "/" + key
	}
	args := []string{"s3", "cp", "s3://" + s.Bucket + "/" + key, "-"}
	for _, flag := range [][2]string{{"--region=", s.Region}, {"--profile=", s.Profile}, {"--endpoint-url=", s.Endpoint}} {
		if flag[1] != "" {
			args = append(args, flag[0]+flag[1])
		}
	}
	return args
}

// Text returns a string as it is, and any other value as JSON.
func Text(value any) string {
	if text, ok := value.(string); ok {
		return text
	}
	return JSON(value)
}

// JSON returns a value of a state as JSON.
func JSON(value any) string {
	data, err := json.Marshal(value)
	if err != nil {
		return "null" // can't happen: the value was decoded from JSON
	}
	return string(data)
}
