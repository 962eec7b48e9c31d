package podlog

import (
	"bytes"
	"cmp"
	"context"
	"regexp"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// ControllerLog selects lines in the JSON log of a controller. Such lines quote the secrets of
// the controller's applications, and not those of its Pod.
type ControllerLog struct {
	Source
	// After may be zero.
	After   time.Time
	Pattern *regexp.Regexp
	// Last limits the number of lines, unless it is 0.
	Last int
	// ReadSecrets is only called if there are lines. Its error withholds them.
	ReadSecrets func() ([]map[string]any, error)
	// Masker is that of the process.
	Masker mask.Masker
}

// Record is a masked line of a ControllerLog. A line that isn't JSON has only the field msg.
type Record struct {
	Time   time.Time
	Fields map[string]string
}

// Read returns the selected lines, and the time of the log's last line.
func (l ControllerLog) Read(ctx context.Context, c Client) (records []Record, end time.Time, err error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var lines []Line
	end = l.After
	for line, err := range readLines(ctx, c, l.Source, cluster.LogOptions{Since: l.After, Tail: -1}) {
		if err != nil {
			return nil, end, err
		}
		if line.Time.After(end) {
			end = line.Time
		}
		if line.Time.After(l.After) && l.Pattern.MatchString(line.Text) {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		return nil, end, nil
	}
	secrets, err := l.ReadSecrets()
	if err != nil {
		return nil, end, err
	}
	records, err = l.maskRecords(lines[max(len(lines)-cmp.Or(l.Last, len(lines)), 0):], secrets)
	return records, end, err
}

// maskRecords also hides the values of keys that look like secrets in any line, because a line may be
// older than the current secrets.
func (l ControllerLog) maskRecords(lines []Line, secrets []map[string]any) ([]Record, error) {
	decoded := make([]map[string]any, len(lines))
	var named []any
	for i, line := range lines {
		var err error
		decoded[i], err = object.DecodeJSON([]byte(line.Text))
		if err != nil {
			decoded[i] = map[string]any{"msg": line.Text}
		}
		named = append(named, mask.FindNamed(decoded[i]))
	}
	masker := l.Masker.With(append(slices.Clone(secrets), mask.AsSecret(named...))...)
	records := make([]Record, len(lines))
	for i, line := range lines {
		records[i] = Record{line.Time, map[string]string{}}
		for key, value := range decoded[i] {
			text, isText := value.(string)
			if !isText { // strings are masked before JSON escapes them, and numbers and keys afterwards
				data, err := object.EncodeJSON(mask.ScrubValue(masker, value))
				if err != nil {
					return nil, err
				}
				text = string(bytes.TrimSpace(data))
			}
			records[i].Fields[masker.Scrub(key)] = masker.HideRandomTexts(masker.Scrub(text))
		}
	}
	return records, nil
}
