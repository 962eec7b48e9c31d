package report

// Logs has lines of a log, the newest last.
type Logs struct {
	Items []LogLine `json:"items"`
	// Next is the number of the last line. A request for later lines passes it. It is 0 if
	// lines have no numbers.
	Next uint64 `json:"next,omitempty"`
	// Journal identifies the log in which Next counts. It changes when the controller restarts.
	Journal string `json:"journal,omitempty"`
	// Missed means that some earlier lines are no longer stored.
	Missed bool `json:"missed,omitempty"`
}

// Names lists the source of each line, for -o name.
func (l *Logs) Names() []string {
	names := make([]string, len(l.Items))
	for i, item := range l.Items {
		names[i] = item.Source
	}
	return names
}

// LogLine is one line of a log. Lines of the controller have a level and fields, lines of a
// container don't.
type LogLine struct {
	// Time is in RFC 3339 format, or "" if unknown.
	Time string `json:"time,omitempty"`
	// Source is the writer of the line: "controller", a hook, or POD/CONTAINER.
	Source  string     `json:"source"`
	Level   string     `json:"level,omitempty"`
	Message string     `json:"message"`
	Fields  []LogField `json:"fields,omitempty"`
}

// IsFromHook reports whether the line is output of a hook. Lines of containers have no level.
func (l LogLine) IsFromHook() bool { return l.Source != "controller" && l.Level != "" }

// LogField is an additional field of a log line.
type LogField struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}
