package hooklog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

const sdkPanic = `{"level":"error","msg":"panic recover","panic":{"error":"nil map","stacktrace":"goroutine 1 [running]:\nmain.run()\n\thooks/peers.go:40\n"}}`

func TestFormat(t *testing.T) {
	for line, want := range map[string]string{
		"plain":          "plain",
		`{"replicas":2}`: `{"replicas":2}`,
		`{"msg":"cut`:    `{"msg":"cut`,
		"null":           "null",
		sdkPanic:         "panic: nil map\ngoroutine 1 [running]:\nmain.run()\n\thooks/peers.go:40",

		`{"time":"12:00","level":"info","msg":"found","n":9007199254740993,"in":"a b"}`: `INFO found in="a b" n=9007199254740993`,
		`{"message":"failed","stack":"a\nb\n","with":{"a":"b"}}`:                        "failed with={\"a\":\"b\"}\nstack:\na\nb",
	} {
		assert.Equal(t, want, Format(line))
	}
}

func TestFindCause(t *testing.T) {
	const traceback = "Traceback (most recent call last):\n  File \"hooks/a\", line 9, in <module>\n    main()\n" +
		"  File \"hooks/lib/s3.py\", line 31, in main\n    get()\n  File \"/usr/lib/os.py\", line 7, in get\n"
	const crash = "panic: boom\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/shop/hooks/main.go:12 +0x2"
	for name, test := range map[string]struct {
		code                 int
		stdout, stderr, want string
	}{
		"Python":         {1, "", traceback + "KeyError: 'bucket'\nbye", "hooks/lib/s3.py:31: KeyError: 'bucket'"},
		"breakpoint":     {1, "(Pdb)", traceback + "bdb.BdbQuit", "hooks/lib/s3.py:31: the hook quit at a breakpoint"},
		"Go":             {2, "", crash, "hooks/main.go:12: panic: boom"},
		"module-sdk":     {0, sdkPanic, "", "hooks/peers.go:40: panic: nil map"},
		"bash":           {127, "", "hooks/a: line 4: jg: command not found", "hooks/a:4: jg: command not found"},
		"dash":           {2, "", "hooks/a: 4: X: parameter not set", "hooks/a:4: X: parameter not set"},
		"own message":    {3, "later", `{"message":"no licence"}`, "hooks/a: no licence (exit code 3)"},
		"only stdout":    {3, "no licence", "", "hooks/a: no licence (exit code 3)"},
		"silent":         {3, "", "", "hooks/a: the error"},
		"invalid result": {0, "", "hooks/a: 4: harmless", "hooks/a: the error"},
		"stopped":        {-1, "waiting", "", "hooks/a: the error"},
	} {
		result := report.RunResult{
			ExitCode: test.code,
			Error:    "the error",
			Stdout:   strings.Split(test.stdout, "\n"),
			Stderr:   strings.Split(test.stderr, "\n"),
		}
		assert.Equal(t, test.want, FindCause("hooks/a", result).String(), name)
	}
}

func FuzzFindCause(f *testing.F) {
	f.Add(sdkPanic)
	f.Add(`{"msg":"a","b":null,"panic":1}`)
	f.Fuzz(func(t *testing.T, output string) {
		cause := FindCause("hooks/a", report.RunResult{ExitCode: 1, Error: "failed", Stderr: []string{output}})
		assert.NotEmpty(t, cause.Place)
		assert.NotEmpty(t, cause.Message)
	})
}
