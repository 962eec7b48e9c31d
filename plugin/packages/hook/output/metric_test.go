package output

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParseMetrics(t *testing.T) {
	got, err := ParseMetrics([]byte(`
{"name":"runs_total","action":"add","value":1,"labels":{"kind":"full"}}
{"name":"size","action":"set","value":-1.5}
{"name":"took","action":"observe","value":42,"buckets":[1,2.5,10],"labels":{}}
{"name":"short_add","add":3}{"name":"short_set","set":0,"group":"g","labels":null}
{"group":"g","action":"expire"}
{"name":"","group":"h","action":"expire","labels":{}}
`))
	require.NoError(t, err)
	none := map[string]string{}
	assert.Equal(t, []Metric{
		{Name: "runs_total", Action: MetricAdd, Value: 1, Labels: map[string]string{"kind": "full"}},
		{Name: "size", Action: MetricSet, Value: -1.5, Labels: none},
		{Name: "took", Action: MetricObserve, Value: 42, Buckets: []float64{1, 2.5, 10}, Labels: none},
		{Name: "short_add", Action: MetricAdd, Value: 3, Labels: none},
		{Name: "short_set", Group: "g", Action: MetricSet, Labels: none},
		{Group: "g", Action: MetricExpire, Labels: none},
		{Group: "h", Action: MetricExpire, Labels: none},
	}, got)
	got, err = ParseMetrics(nil)
	require.NoError(t, err)
	assert.Empty(t, got)
}

func TestParseMetricsRefuses(t *testing.T) {
	for text, want := range map[string]string{
		`{"name":"a","add":1}` + "\n" + `{"name":"b"`: "2: not JSON in column 12: unexpected EOF",
		`metric 1`:                                                  "1: not JSON in column 1: invalid character looking for beginning of value",
		`[{"name":"a","add":1}]`:                                    "metric 1: wanted a mapping, found a list",
		`{"name":"a"}`:                                              "metric 1: wanted one of action, add, set; found none",
		`{"name":"a","add":1,"set":2}`:                              "metric 1: action, add and set can't be used together",
		`{"name":"a","action":"inc"}`:                               `metric 1.action: wanted add, set, observe, expire; found "inc"`,
		`{"name":"a","action":"set"}`:                               "metric 1.value: is missing: set needs it",
		`{"name":"a b","add":1}`:                                    `metric 1.name: wanted the name of a metric, found "a b"`,
		`{"add":1}`:                                                 `metric 1.name: wanted the name of a metric, found ""`,
		`{"name":"a","add":-1}`:                                     "metric 1.value: a counter can't decrease",
		`{"name":"a","set":"1"}`:                                    "metric 1.set: wanted a number, found text",
		`{"name":"a","set":1e999}`:                                  "metric 1.set: the number is too large",
		`{"name":"a","set":1,"label":1}`:                            `metric 1: unknown field "label"; did you mean "labels"?`,
		`{"name":"a","set":1,"labels":{"a-b":"x"}}`:                 `metric 1.labels: "a-b" isn't a valid label name`,
		`{"name":"a","set":1,"labels":{"__a":"x"}}`:                 `metric 1.labels: "__a" isn't a valid label name`,
		`{"name":"a","set":1,"labels":{"a":1}}`:                     "metric 1.labels.a: wanted text, found a number",
		`{"name":"a","set":1,"labels":[]}`:                          "metric 1.labels: wanted a mapping, found a list",
		`{"name":"a","action":"observe","value":1}`:                 "metric 1.buckets: is missing: observe needs it",
		`{"name":"a","action":"observe","value":1,"buckets":[2,2]}`: "metric 1.buckets[1]: must be greater than the previous bucket",
		`{"name":"a","action":"observe","value":1,"buckets":[2],"group":"g"}`: "metric 1.group: a histogram can't belong to a group: its counts would restart with each run",
		`{"name":"a","set":1,"buckets":[1]}`:                                  "metric 1.buckets: only applies to observe",
		`{"action":"expire"}`:                                                 "metric 1.group: is missing: expire needs it",
		`{"name":"a","add":1}{"name":"b","set":1}{"name":"a","set":1}`:        `metric 3: "a" is used with set here and with add in metric 1`,
		`{"name":"a b","add":1}{"name":"c","add":-1}`:                         "metric 1.name: wanted the name of a metric, found \"a b\"\nMETRICS_PATH: metric 2.value: a counter can't decrease",
	} {
		_, err := ParseMetrics([]byte(text))
		assert.Regexp(t, "^METRICS_PATH: ?"+regexp.QuoteMeta(want)+"$", err, text)
	}
}

// The verdict is found in any standard error.
func TestParseValidation(t *testing.T) {
	for name, tt := range map[string]struct {
		stderr string
		want   *Validation
	}{
		"refused":                      {`{"valid":false,"message":"replicas cannot be 0","warnings":null}` + "\n\n", &Validation{Message: "replicas cannot be 0"}},
		"valid with warnings":          {`{"valid":true,"message":"","warnings":["even number",""]}`, &Validation{Valid: true, Warnings: []string{"even number", ""}}},
		"valid":                        {`{"valid":true}`, &Validation{Valid: true}},
		"after a log line":             {"{\"level\":\"info\"}\nchecking\n{\"valid\":true}\n", &Validation{Valid: true}},
		"before a log line":            {"{\"valid\":false,\"message\":\"m\"}\nbye\n{\"level\":\"info\"}\n", &Validation{Message: "m"}},
		"over several lines":           {"{\n  \"valid\": false,\n  \"message\": \"m\"\n}\n", &Validation{Message: "m"}},
		"the last verdict counts":      {"{\"valid\":true}\n{\"valid\":false}\n", &Validation{}},
		"in the middle of a line":      {`log: {"valid":true}`, nil},
		"nothing":                      {"", nil},
		"only a log":                   {"panic: x\n{\"level\":\"info\"}\n", nil},
		"in another format":            {`{"valid":"yes"}`, nil},
		"null":                         {`{"valid":null}`, nil},
		"an unknown key":               {`{"valid":true,"severity":1}`, nil},
		"incomplete":                   {`{"valid":true,"mess`, nil},
		"a duplicate key":              {`{"valid":true,"valid":false}`, nil},
		"many lines without a verdict": {strings.Repeat("{\n", 20000), nil},
	} {
		t.Run(name, func(t *testing.T) {
			got, ok := ParseValidation([]byte(tt.stderr))
			assert.Equal(t, tt.want != nil, ok)
			if tt.want != nil {
				assert.Equal(t, *tt.want, got)
			}
		})
	}
}

func TestMetricNamesMayHaveHyphens(t *testing.T) {
	assert.Regexp(t, metricName, "queue-length.total")
}
