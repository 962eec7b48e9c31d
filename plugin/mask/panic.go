package mask

import (
	"fmt"
	"runtime"
)

// PanicText describes the cause of a panic. It only returns the text of Go's runtime
// errors, because other texts may contain values from a cluster or a file.
func PanicText(cause any) string {
	if err, ok := cause.(runtime.Error); ok {
		return err.Error()
	}
	return fmt.Sprintf("a %T", cause)
}
