package hooklog

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func formatPanic(value, stack string) string {
	return fmt.Sprintf(`{"level":"error","msg":"panic recover","panic":{"error":%s,"stacktrace":%q}}`, value, stack)
}

func TestParsePanic(t *testing.T) {
	const stack = "goroutine 1 [running]:\n" +
		"example.com/sdk.Run.func1()\n\tsdk/run.go:20 +0x5e\n" +
		"panic({0x1, 0x2})\n\truntime/panic.go:783 +0x132\n" +
		"runtime.panicmem(...)\n\truntime/panic.go:262\n" +
		"main.handle()\n\thooks/peers.go:40 +0x1d\n" +
		"main.main()\n\thooks/main.go:9 +0x13\n"
	for line, want := range map[string]string{
		formatPanic(`"nil map"`, stack):        "panic: nil map (hooks/peers.go:40)",
		formatPanic(`{"Code":7}`, ""):          `panic: {"Code":7}`,
		"working..." + formatPanic(`"no"`, ""): "panic: no",
	} {
		assert.EqualError(t, ParsePanic(line), want)
	}
	for _, line := range []string{"", "panic recover", `{"msg":"panic recover"}`, `{"msg":"no panic recovered","panic":{}}`} {
		assert.Nil(t, ParsePanic(line), line)
	}
}
