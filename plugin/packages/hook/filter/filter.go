// Package filter runs jq filters on objects.
//
// Invariants:
//
//   - A filter reads only its input. It can't access the environment, files or modules.
//   - Integers keep all their digits.
//   - Every filter ends, at the latest at its time limit.
//   - A filter doesn't change its input, and its result shares no data with the input.
package filter

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/itchyny/gojq"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const (
	// timeLimit stops endless filters, such as "repeat(.)". Filters of packages usually take
	// microseconds.
	timeLimit = 5 * time.Second
	// maxResults stops a filter that returns results endlessly.
	maxResults = 10000
)

// Filter is a compiled jq program. Several goroutines may use it.
type Filter struct {
	text string
	code *gojq.Code
}

// Compile compiles a filter. It returns a *SyntaxError if the filter isn't valid.
func Compile(text string) (*Filter, error) {
	if strings.TrimSpace(text) == "" {
		return nil, &SyntaxError{Filter: text, Text: "the filter is empty"}
	}
	query, err := gojq.Parse(text)
	if err != nil {
		return nil, &SyntaxError{Filter: text, Text: err.Error()}
	}
	code, err := gojq.Compile(query)
	if err != nil {
		return nil, &SyntaxError{Filter: text, Text: err.Error()}
	}
	return &Filter{text: text, code: code}, nil
}

// SyntaxError is a filter that can't be compiled.
type SyntaxError struct {
	Filter string
	Text   string
}

// Error quotes the filter and describes the mistake.
func (e *SyntaxError) Error() string {
	return fmt.Sprintf("filter %q: %s", e.Filter, e.Text)
}

// String returns the source text of the filter.
func (f *Filter) String() string { return f.text }

// Apply runs the filter on a JSON value. It returns a single result as it is, several results
// as a list, and no result as null. shell-operator does the same.
//
// Errors never quote values of the input. The original messages of jq do.
func (f *Filter) Apply(ctx context.Context, value any) (any, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeLimit, errTooLong)
	defer cancel()
	var results []any
	for next := f.code.RunWithContext(ctx, inputOf(value)); ; {
		result, ok := next.Next()
		if !ok {
			return f.joined(results)
		}
		if err, failed := result.(error); failed {
			var halt *gojq.HaltError
			if errors.As(err, &halt) && halt.Value() == nil {
				return f.joined(results) // jq's halt ends a filter without an error
			}
			return nil, f.failure(ctx, err)
		}
		results = append(results, result)
		if len(results) > maxResults {
			return nil, fmt.Errorf("filter %q: more than %d results", f.text, maxResults)
		}
	}
}

var errTooLong = fmt.Errorf("took longer than %s", timeLimit)

// Error reports a filter that failed on a value.
type Error struct {
	Filter string
	// Text describes the failure, without the values that jq quotes.
	Text string
}

// Error quotes the filter and describes the failure.
func (e *Error) Error() string { return fmt.Sprintf("filter %q: %s", e.Filter, e.Text) }

func (f *Filter) failure(ctx context.Context, err error) error {
	if causeErr := context.Cause(ctx); causeErr != nil {
		return fmt.Errorf("filter %q: %w", f.text, causeErr)
	}
	return &Error{Filter: f.text, Text: withoutValues(err)}
}

// withoutValues removes quoted values from a message of jq, because the input may be a Secret.
// It keeps the types: "cannot be applied to: string ("seven")" becomes "cannot be applied to:
// string".
func withoutValues(err error) string {
	var value interface{ Value() any }
	if errors.As(err, &value) {
		// The filter called error(X). X may contain parts of the input.
		return "the filter called error"
	}
	var out strings.Builder
	depth := 0
	quoted := false
	text := err.Error()
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '(' || c == '[' || c == '{':
			depth++
		case c == ')' || c == ']' || c == '}':
			depth = max(depth-1, 0)
		case depth == 0:
			out.WriteByte(c)
		}
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

func (f *Filter) joined(results []any) (any, error) {
	switch len(results) {
	case 0:
		return nil, nil
	case 1:
		return f.output(results[0])
	}
	return f.output(results)
}

// output converts a result of gojq to the JSON types of this program. Numbers are int64 or
// json.Number, and never NaN.
func (f *Filter) output(result any) (any, error) {
	data, err := gojq.Marshal(result)
	if err != nil {
		return nil, fmt.Errorf("filter %q: encode its result: %w", f.text, err)
	}
	wrapped := append(append([]byte(`{"v":`), data...), '}')
	body, err := object.DecodeJSON(wrapped)
	if err != nil {
		return nil, fmt.Errorf("filter %q: decode its result: %w", f.text, err)
	}
	return body["v"], nil
}

// inputOf copies a value and converts it to the types that gojq accepts.
func inputOf(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			out[key] = inputOf(item)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = inputOf(item)
		}
		return out
	case int64:
		if int64(int(v)) == v {
			return int(v)
		}
		return json.Number(fmt.Sprint(v)) // on platforms with a 32-bit int
	}
	return value
}
