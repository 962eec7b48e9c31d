package cli

import (
	"bytes"
	"flag"
	"io"
	"strconv"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// aboveFatal is a severity that no entry of klog has.
	aboveFatal = "4"
	// failedBodyRead is logged by client-go if a response breaks off, even if the command has
	// cancelled the request. The request returns the same error, so only -v shows the entry.
	failedBodyRead = "Unexpected error when reading response body"
)

// setVerbosity sets the log level of the libraries. Level 6 and above show requests, as
// in kubectl.
func setVerbosity(level int) {
	flags := flag.NewFlagSet("klog", flag.ContinueOnError)
	klog.InitFlags(flags)
	_ = flags.Set("v", strconv.Itoa(level)) // a number is always valid
	_ = flags.Set("logtostderr", "false")
	// By default, klog repeats an entry for each lower severity, and copies errors to stderr unmasked.
	_ = flags.Set("one_output", "true")
	_ = flags.Set("stderrthreshold", aboveFatal)
}

// logWriter masks the log of the libraries. klog writes whole entries.
type logWriter struct{ env *Env }

func (w logWriter) Write(entry []byte) (int, error) {
	if w.env.Verbosity == 0 && bytes.Contains(entry, []byte(failedBodyRead)) {
		return len(entry), nil
	}
	_, err := io.WriteString(w.env.ErrOut, printers.Message(w.env.Scrub(string(entry))))
	return len(entry), err
}
