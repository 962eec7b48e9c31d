package binding

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// batchText is the output of a binary built with the SDK, including unusual keys.
const batchText = `{"version":"v1","hooks":[
{"configVersion":"v1","metadata":{"name":"batch/state","path":"/hooks/state"},
 "kubernetes":[{"name":"credentials","apiVersion":"v1","kind":"Secret","nameSelector":{"matchNames":["d8a-x-key"]},
  "namespace":{"nameSelector":{"matchNames":["shop"]}},"labelSelector":{},"executeHookOnEvent":true,
  "keepFullObjectsInMemory":false,"jqFilter":"{name: .metadata.name}","queue":"slow","waitForSynchronization":false},
  {"name":"quiet","kind":"ConfigMap","nameSelector":{"matchNames":null},"executeHookOnEvent":false,"executeHookOnSynchronization":false,"keepFullObjectsInMemory":false,
   "fieldSelector":{"matchExpressions":[{"field":"metadata.name","operator":"NotEquals"}]}}],
 "beforeHelm":5,"settings":{"executionMinInterval":3000000000,"executionBurst":0,"EnableSchedulesOnStartup":null},"allowFailure":false,"logLevel":"INFO"},
{"configVersion":"v1","metadata":{"name":"batch/nightly","path":""},"schedule":[{"name":"nightly","crontab":"0 3 * * *","queue":"main"}],"queue":"main"}
],"readiness":{"configVersion":"v1","metadata":{"name":"readiness","path":"common-hooks/readiness"}},"has_settings_check":true}
`

func TestParseBatch(t *testing.T) {
	b, warnings, err := ParseBatch([]byte(batchText), shop())
	require.NoError(t, err)
	assert.Empty(t, warnings)
	assert.True(t, b.SettingsCheck)
	require.NotNil(t, b.Readiness)
	assert.Equal(t, "readiness", b.Readiness.Name)
	require.Len(t, b.Hooks, 2)

	state := b.Hooks[0]
	assert.Equal(t, "batch/state", state.Name)
	assert.Equal(t, "/hooks/state", state.Path)
	assert.Equal(t, map[Type]int64{BeforeHelm: 5}, state.Config.Orders)
	assert.Equal(t, Settings{MinInterval: 3 * time.Second, Burst: 1}, state.Config.Settings)
	credentials := state.Config.FindKubernetes("credentials")
	require.NotNil(t, credentials)
	assert.Equal(t, []Event{Added, Modified, Deleted}, credentials.Events)
	assert.False(t, credentials.KeepFullObjects)
	assert.False(t, credentials.WaitForSynchronization)
	assert.Equal(t, MainQueue, credentials.Group, "all events are in one group, since a batch hook only sees the current state")
	quiet := state.Config.FindKubernetes("quiet")
	assert.Empty(t, quiet.Events)
	assert.NotNil(t, quiet.Events)
	assert.True(t, quiet.KeepFullObjects, "without a filter the full objects are kept")
	assert.Equal(t, []FieldRequirement{{Field: "metadata.name"}}, quiet.Fields, "the SDK omits an empty value")
	assert.Equal(t, []string{"credentials", "quiet"}, state.Config.Snapshots(nil, ""), "every run gets all snapshots")

	nightly := b.Hooks[1]
	assert.Equal(t, "nightly", nightly.Config.Schedules[0].Name)
	assert.True(t, nightly.Config.AllSnapshots)
}

func TestParseBatchAcceptsLegacyFormats(t *testing.T) {
	b, warnings, err := ParseBatch([]byte("usage: batchhooks [command]\n"+
		`[{"configVersion":"v1","metadata":{"name":"a","path":"p"},"onStartup":1}]`), shop())
	require.NoError(t, err)
	require.Len(t, b.Hooks, 1)
	assert.Equal(t, int64(1), b.Hooks[0].Config.Orders[OnStartup])
	require.Len(t, warnings, 1)
	assert.Equal(t, "28 bytes of other text precede the configuration on standard output", warnings[0].String())
}

func TestParseBatchWarns(t *testing.T) {
	_, warnings, err := ParseBatch([]byte(`{"version":"v1","later":1,"hooks":[{"configVersion":"v1","metadata":{"name":"a","path":"","extra":1},
"onStartup":1,"allowFailure":true,"unheardOf":{},"settings":{"EnableSchedulesOnStartup":true}},
{"configVersion":"v1","metadata":{"name":"b"},"kubernetes":[{"name":"k","kind":"Pod","waitForSynchronization":false}]}]}`), shop())
	require.NoError(t, err)
	var texts []string
	for _, w := range warnings {
		texts = append(texts, w.String())
	}
	const unknown = "unknown key, which this version ignores"
	assert.ElementsMatch(t, []string{
		"later: " + unknown,
		`hook "a": hooks[0].metadata.extra: ` + unknown,
		`hook "a": hooks[0].allowFailure: has no effect on a whole hook in an application package: set it on the binding`,
		`hook "a": hooks[0].unheardOf: ` + unknown,
		`hook "a": hooks[0].settings.EnableSchedulesOnStartup: has no effect in an application package`,
		`hook "b": binding "k": hooks[1].kubernetes[0].waitForSynchronization: false has no effect, because the hook has no queue of its own`,
	}, texts)
}

func TestParseBatchRefuses(t *testing.T) {
	for name, tt := range map[string]struct{ text, want string }{
		"nothing":                      {"", "wanted a configuration on standard output, found no output"},
		"only a usage text":            {"Usage: x\nFlags:\n", "the output isn't a valid configuration: line 1: not JSON in column 1: invalid character looking for beginning of value"},
		"no JSON after the first line": {"{\"version\":\"v1\"}\nUsage: x\n", "the output isn't a valid configuration: line 2: not JSON in column 1: invalid character looking for beginning of value"},
		"no hooks":                     {`{"version":"v1"}`, "hooks: is missing"},
		"another version":              {`{"version":"v2","hooks":[]}`, `version: wanted v1; found "v2"; did you mean "v1"?`},
		"startup and kubernetes": {
			`{"version":"v1","hooks":[{"configVersion":"v1","metadata":{"name":"a"},"onStartup":1,"kubernetes":[{"name":"k","kind":"Pod"}]}]}`,
			`hook "a": hooks[0].onStartup: can't be combined with kubernetes bindings: a batch hook would run without its snapshots`,
		},
		"another namespace": {
			`[{"configVersion":"v1","metadata":{"name":"a"},"kubernetes":[{"name":"k","kind":"Pod","namespace":{"nameSelector":{"matchNames":["x"]}}}]}]`,
			`hook "a": binding "k": hooks[0].kubernetes[0].namespace.nameSelector: hooks can only watch the namespace of their instance (--hook-namespaces=instance): wanted "shop", found "x"`,
		},
		"second hook": {
			`[{"configVersion":"v1","metadata":{"name":"a"},"onStartup":1},{"configVersion":"v1","metadata":{"name":"b"},"schedule":[{"name":"s","crontab":"x"}]}]`,
			`hook "b": binding "s": hooks[1].schedule[0].crontab: crontab "x": expected 5 to 6 fields, found 1: [x]`,
		},
		"no metadata": {`[{"onStartup":1}]`, `hook "hooks[0]": hooks[0].configVersion: is missing: wanted v1`},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := ParseBatch([]byte(tt.text), shop())
			assert.EqualError(t, err, tt.want)
		})
	}
}

func TestBatchHookWithoutBindingsIsAccepted(t *testing.T) {
	batch, _, err := ParseBatch([]byte(`[{"configVersion":"v1","metadata":{"name":"a"}}]`), shop())
	assert.NoError(t, err)
	assert.Len(t, batch.Hooks, 1)
}
