package apart

import (
	"os"

	"golang.org/x/sys/unix"
)

// enforce makes the kernel refuse memory beyond the limit. Memory that is shared with
// other processes, such as the program's code, doesn't count.
func enforce(limit int64) error {
	// If the machine or the container still runs out of memory, the kernel should kill
	// this process first. Without /proc the kernel chooses by itself.
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0)
	return unix.Setrlimit(unix.RLIMIT_DATA, &unix.Rlimit{Cur: uint64(limit), Max: uint64(limit)})
}
