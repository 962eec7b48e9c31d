package cli

import (
	"fmt"
	"os"
	"runtime"
	"runtime/pprof"
	"runtime/trace"
	"strings"

	"github.com/spf13/pflag"
)

// ProfileKinds are kubectl's profiles and Go's execution trace.
var ProfileKinds = []string{"none", "cpu", "heap", "goroutine", "threadcreate", "block", "mutex", "trace"}

// profile configures and writes a profile of this program, for `go tool pprof` or `go
// tool trace`. A profile contains stack traces and counts, but no values.
type profile struct {
	kind, output string
	// write writes the profile. It is nil if no profile was started.
	write func() error
}

// addFlags adds the flags with the same names as in kubectl.
func (p *profile) addFlags(f *pflag.FlagSet) {
	f.StringVar(&p.kind, "profile", "none",
		"Write a profile of this run: "+strings.Join(ProfileKinds[1:], ", ")+" or none")
	f.StringVar(&p.output, "profile-output", "profile.pprof",
		"Output file of --profile, for go tool pprof or go tool trace")
}

// start opens the file and starts the profile.
func (p *profile) start() error {
	begin, ok := map[string]func(*os.File) (func() error, error){
		"cpu":          cpuProfile,
		"trace":        executionTrace,
		"heap":         heapProfile,
		"goroutine":    lookup("goroutine"),
		"threadcreate": lookup("threadcreate"),
		"block":        blockProfile,
		"mutex":        mutexProfile,
	}[p.kind]
	switch {
	case p.kind == "none":
		return nil
	case !ok:
		return fmt.Errorf("--profile: wanted one of %s, found %q", strings.Join(ProfileKinds, ", "), p.kind)
	}
	file, err := os.OpenFile(p.output, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("--profile-output: %w", err)
	}
	write, err := begin(file)
	if err != nil {
		_ = file.Close() // the file is empty
		return fmt.Errorf("--profile=%s: %w", p.kind, err)
	}
	p.write = func() error {
		err := write()
		closeErr := file.Close()
		if err == nil {
			err = closeErr
		}
		if err != nil {
			return fmt.Errorf("write the profile to %s: %w", p.output, err)
		}
		return nil
	}
	return nil
}

// finish writes the profile if one was started.
func (p *profile) finish() error {
	if p.write == nil {
		return nil
	}
	return p.write()
}

func cpuProfile(file *os.File) (func() error, error) {
	return func() error { pprof.StopCPUProfile(); return nil }, pprof.StartCPUProfile(file)
}

func executionTrace(file *os.File) (func() error, error) {
	return func() error { trace.Stop(); return nil }, trace.Start(file)
}

// heapProfile is written at the end of the run. Use `-sample_index=alloc_space` of
// pprof to see all allocations of the run.
func heapProfile(file *os.File) (func() error, error) {
	return func() error {
		runtime.GC()
		return pprof.Lookup("heap").WriteTo(file, 0)
	}, nil
}

func blockProfile(file *os.File) (func() error, error) {
	runtime.SetBlockProfileRate(1)
	return lookup("block")(file)
}

func mutexProfile(file *os.File) (func() error, error) {
	runtime.SetMutexProfileFraction(1)
	return lookup("mutex")(file)
}

// lookup returns a function for a profile that the Go runtime always collects.
func lookup(name string) func(*os.File) (func() error, error) {
	return func(file *os.File) (func() error, error) {
		return func() error { return pprof.Lookup(name).WriteTo(file, 0) }, nil
	}
}
