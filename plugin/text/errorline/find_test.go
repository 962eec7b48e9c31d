package errorline

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Each file is the output of a real crash. The parts of the right lines are model-labelled.
func TestErrorOfARealCrashIsFound(t *testing.T) {
	for name, want := range map[string]string{
		"go-deadlock":                         "fatal error: all goroutines are asleep",
		"go-json-exit":                        "cannot open the database",
		"go-log-fatal":                        "address already in use",
		"go-nil-map-after-noise":              "panic: assignment to entry in nil map",
		"go-nil-pointer":                      "panic: runtime error: invalid memory address",
		"go-unknown-flag":                     "flag provided but not defined: -workers",
		"java-caused-by":                      "Caused by: java.net.ConnectException: Connection refused",
		"java-logged-and-exit":                `NumberFormatException: For input string: "tcp://10.0.0.7:6379"`,
		"java-null-after-warning":             "java.lang.NullPointerException",
		"java-out-of-heap":                    "java.lang.OutOfMemoryError: Java heap space",
		"nginx-missing-certificate":           "cannot load certificate",
		"nginx-missing-upstream":              "host not found in upstream",
		"nginx-port-in-use":                   "Address already in use",
		"nginx-unknown-directive":             `unknown directive "proxy_passs"`,
		"node-json-fatal":                     "configuration is not readable",
		"node-missing-module":                 "Error: Cannot find module 'pg'",
		"node-out-of-heap":                    "JavaScript heap out of memory",
		"node-refused-connection":             "Error: connect ECONNREFUSED",
		"node-thrown-with-properties":         "ValidationError: PORT must be a number",
		"node-type-error-after-handled-error": "TypeError: Cannot read properties of undefined",
		"php-memory-limit":                    "Allowed memory size of",
		"php-missing-class":                   `Class "Redis" not found`,
		"php-parse-error":                     "PHP Parse error:",
		"php-uncaught-exception":              "Uncaught RuntimeException: APP_KEY is not set",
		"postgres-broken-hba":                 `invalid authentication method "scram"`,
		"postgres-lost-wal":                   "could not locate a valid checkpoint record",
		"postgres-open-data-directory":        "has invalid permissions",
		"postgres-unknown-setting":            `unrecognized configuration parameter "max_conections"`,
		"python-chained-then-cleanup":         "RuntimeError: the broker at 127.0.0.1:5672 is unreachable",
		"python-exception-with-many-lines":    "SettingsError: 2 settings are invalid",
		"python-json-critical":                "schema version 7 is newer",
		"python-missing-variable":             "KeyError: 'DATABASE_URL'",
		"redis-bad-directive":                 "Bad directive or wrong number of arguments",
		"redis-broken-append-file":            "Bad file format reading the append only file",
		"redis-missing-module":                "cannot open shared object file",
		"redis-newer-dump":                    "Can't handle RDB format version 99",
		"ruby-abort":                          "Migrations are pending",
		"ruby-missing-gem":                    "cannot load such file -- sidekiq",
		"ruby-missing-key":                    `key not found: "SECRET_KEY_BASE"`,
		"ruby-undefined-method":               "undefined method `fetch' for nil",
	} {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join("testdata", name+".log"))
			require.NoError(t, err)
			lines := strings.Split(string(text), "\n")
			assert.Contains(t, lines[Find(lines, true)], want)
		})
	}
}

// The right line of each log starts with an arrow.
func TestErrorThatEndedTheProgramWins(t *testing.T) {
	work := strings.Repeat("GET /cart 200\n", 30)
	const stack = "    at run (/app/a.js:1:1)\n"
	for name, log := range map[string]string{
		"no error":                  "start\n→no licence\n\n",
		"farewell":                  "=> Booting\n→A server is already running. Check server.pid.\nExiting",
		"several farewells":         "start\n→licence expired\nShutting down...\nGoodbye!\nexit status 1",
		"farewell with a level":     "INFO start\n→INFO licence expired\n2026-03-01T10:00:00Z FATAL [main] Exiting now.",
		"structured farewell":       "→{\"level\":\"info\",\"msg\":\"licence expired\"}\n{\"level\":\"error\",\"msg\":\"exiting\"}",
		"farewell of klog":          "→I0301 10:00:00.0 1 main.go:9] lost the lease\nF0301 10:00:00.1 1 main.go:12] exiting",
		"farewell with a reason":    "start\n→Exiting: the licence has expired",
		"farewell with an error":    "start\n→level=error msg=exiting err=\"no licence\"",
		"giving up":                 "→WARN cannot read the queue: NOAUTH Authentication required.\nERROR giving up after 4 tries",
		"giving up twice":           "WARN no queue\nERROR giving up after 4 tries\n→WARN no queue\nERROR giving up after 4 tries",
		"giving up with a reason":   "start\n→ERROR giving up: no route to host",
		"only a farewell":           "→Exiting",
		"only the rest of a stack":  stack + "→" + stack,
		"old error, silent end":     "ERROR cache is cold\n" + work + "→GET /last 200",
		"old error, weaker end":     "Error: no cache\n" + stack + work + "→DATABASE_URL is required",
		"old fatal error":           "FATAL: password authentication failed\n" + work + "→ERROR disk is full",
		"two errors in a row":       "Error: no cache\n→Error: no database",
		"tolerated error":           "ERROR no cache, continuing without it\n→PORT must be a number",
		"last words":                "ERROR no cache\nINFO a\nINFO b\n→Run the migrations first.",
		"long shutdown":             "→ERROR no database\n" + strings.Repeat("INFO closing a connection\n", 60),
		"error during the shutdown": "→ERROR no database\nINFO bye\nERROR failed to flush the metrics",
		"error after a fatal one":   "→FATAL no database\nINFO bye\nERROR tracer is gone",
		"launcher":                  "→Error: no database\n" + stack + "npm error code 1\nnpm error command failed",
		"exit status":               "start\n→licence expired\nexit status 1",
		"level beats words":         "→level=error msg=\"no database\"\nlevel=info msg=\"sent the error report\"",
		"klog":                      "→F0301 10:00:00.0 1 main.go:9] no lease\nI0301 10:00:00.1 1 main.go:9] error count 1",
		"colors":                    "→\x1b[31mERROR\x1b[0m no database\n\x1b[32mINFO\x1b[0m bye",
		"message of several lines":  "→Error: Command failed: migrate\nusage: migrate DIR\n" + stack,
		"inner error":               "TypeError: fetch failed\n" + stack + "→  [cause]: Error: connect ECONNREFUSED\n" + stack + "}\nNode.js v20",
		"inner error without start": "\tat App.main(App.java:4)\n→Caused by: java.io.IOException: disk\n\t... 9 more",
		"exception after its level": "FATAL startup\n→java.io.IOException: disk\n\tat App.main(App.java:4)",
		"announced error":           "thread 'main' panicked at src/main.rs:2:5:\n→no port\nnote: run with a backtrace",
		"exception of any name":     "Traceback (most recent call last):\n  File \"a.py\"\n→shop.Unlicensed: expired\nbye",
	} {
		before, _, _ := strings.Cut(log, "→")
		lines := strings.Split(strings.Replace(log, "→", "", 1), "\n")
		assert.Equal(t, strings.Count(before, "\n"), Find(lines, true), name)
	}
}

func TestErrorOfARunningProgramOutlastsItsProbes(t *testing.T) {
	lines := strings.Split("start\nWARN cache refuses connections\n"+strings.Repeat("GET /health 503\n", 100), "\n")
	assert.Equal(t, 1, Find(lines, false))
}

func FuzzFind(f *testing.F) {
	f.Add("Error: a\n    at b\nCaused by: c\n\nNode.js v20", true)
	f.Add("Traceback (most recent call last):\n  ^\n{\"level\":50}", false)
	f.Add(" \n", true)
	f.Fuzz(func(t *testing.T, log string, hasEnded bool) {
		lines := strings.Split(log, "\n")
		i := Find(lines, hasEnded)
		if strings.TrimSpace(log) == "" {
			require.Equal(t, -1, i)
			return
		}
		require.NotEmpty(t, strings.TrimSpace(lines[i]))
		message := FindMessage(lines, hasEnded)
		require.Equal(t, i, message[0])
		require.Subset(t, ListContext(lines, message), message)
	})
}
