package packages

import (
	"strconv"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// History has the revisions of an application's release, the oldest first.
type History struct {
	Name  string     `json:"name"`
	Items []Revision `json:"items"`
	// EarlierVersion ran before the newest version, and Command sets it. Both may be empty.
	EarlierVersion string `json:"earlierVersion,omitempty"`
	Command        string `json:"command,omitempty"`
	// UpdatesItself is set if automatic updates would undo a downgrade.
	UpdatesItself bool `json:"updatesItself"`
}

// Revision is one apply of an application. Result is Helm's status.
type Revision struct {
	Number  int       `json:"revision"`
	Version string    `json:"version"`
	Time    time.Time `json:"time"`
	Result  string    `json:"result"`
}

// Print prints the revisions, and the way back.
func (h *History) Print(o printers.Options) error {
	p := newPrinter(o)
	if len(h.Items) == 0 {
		p.Line("No revisions.")
		return p.Flush()
	}
	t := &printers.Table{Header: []string{"REVISION", "VERSION", "TIME", "RESULT"}}
	for _, r := range h.Items {
		t.Add(printers.Cell{Text: strconv.Itoa(r.Number)}, printers.Cell{Text: r.Version},
			printers.Cell{Text: r.Time.UTC().Format("2006-01-02 15:04Z")}, printers.Cell{Text: r.Result})
	}
	p.Table(t)
	if h.Command != "" {
		p.Line("")
		if h.UpdatesItself {
			p.Line("Automatic updates would undo a downgrade, so this command also turns them off.")
		}
		p.Line("To return to " + h.EarlierVersion + ", run:")
		p.Line("  " + h.Command)
	}
	return p.Flush()
}
