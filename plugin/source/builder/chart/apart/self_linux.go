package apart

// self returns the running program, even if its file has been replaced since the start.
func self() (string, error) { return "/proc/self/exe", nil }
