package saved

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/atomicfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// maxFileBytes limits the size of a saved plan, in bytes.
const maxFileBytes = 256 << 20

// Write saves a plan in a file that only its owner can read. The file is either complete or
// missing. It replaces an existing file. A symbolic link is replaced, not followed.
func Write(path string, f *File) error {
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return fmt.Errorf("save the plan: %w", err)
	}
	data = object.EscapeJSON(data) // reviewers print the file
	existing, err := os.Lstat(path)
	if err == nil && !existing.Mode().IsRegular() && existing.Mode()&os.ModeSymlink == 0 {
		return fmt.Errorf("save the plan: %s is not a regular file", path)
	}
	if err := atomicfile.Write(path, append(data, '\n'), atomicfile.Private); err != nil {
		return fmt.Errorf("save the plan: %w", err)
	}
	return nil
}

// Read reads a saved plan. It fails if the file has another kind or version, unknown fields, or
// further text after the plan.
func Read(path string) (*File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the saved plan: %w", err)
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the saved plan %s: %w", path, err)
	case len(data) > maxFileBytes:
		return nil, fmt.Errorf("read the saved plan %s: wanted at most %d bytes", path, maxFileBytes)
	}
	f, err := parse(inputfile.Decode(data))
	if err != nil {
		return nil, fmt.Errorf("%s is not a saved plan of this version: %w", path, err)
	}
	return f, nil
}

func parse(data []byte) (*File, error) {
	var kind struct{ APIVersion, Kind string }
	if err := json.Unmarshal(data, &kind); err != nil {
		return nil, err
	}
	if kind.APIVersion != plan.APIVersion || kind.Kind != Kind {
		return nil, fmt.Errorf("wanted %s %s, found %q %q", plan.APIVersion, Kind, kind.APIVersion, kind.Kind)
	}
	var f File
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&f); err != nil {
		return nil, err
	}
	_, err := decoder.Token()
	if !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected text after the plan")
	}
	switch f.KeyedBy {
	case KeyNone, KeyCluster, KeyEnvironment:
		return &f, nil
	default:
		return nil, fmt.Errorf("keyedBy: wanted cluster, environment or nothing, found %q", f.KeyedBy)
	}
}
