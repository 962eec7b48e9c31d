package cli

import (
	"flag"
	"io"
	"strconv"

	"k8s.io/klog/v2"
)

// setVerbosity sets the log level of the libraries. Level 6 and above show requests, as
// in kubectl.
func setVerbosity(level int) {
	flags := flag.NewFlagSet("klog", flag.ContinueOnError)
	klog.InitFlags(flags)
	_ = flags.Set("v", strconv.Itoa(level)) // a number is always valid
	_ = flags.Set("logtostderr", "false")
}

// logWriter masks the log of the libraries. klog writes whole entries.
type logWriter struct{ env *Env }

func (w logWriter) Write(entry []byte) (int, error) {
	_, err := io.WriteString(w.env.ErrOut, w.env.Scrub(string(entry)))
	return len(entry), err
}
