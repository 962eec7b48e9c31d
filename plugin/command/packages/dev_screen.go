package packages

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// maxPendingKeys is the number of keys that the user can type ahead.
const maxPendingKeys = 8

// devScreen is the display on a terminal.
type devScreen struct {
	session *devSession
	screen  *cli.Screen
	keys    chan progress.Key
	quit    func()
	// askedSave is the number of the last save about which a key has printed something.
	askedSave int
	cache     packageprinters.ActCache
}

func newDevScreen(s *devSession, quit func()) *devScreen {
	return &devScreen{
		session: s,
		screen:  s.env.ShowScreen(nil, quit),
		keys:    make(chan progress.Key, maxPendingKeys),
		quit:    quit,
	}
}

func (d *devScreen) update(ctx context.Context, save report.Save) error {
	for len(d.keys) > 0 {
		if err := d.handleKey(ctx, <-d.keys); err != nil {
			return err
		}
	}
	return d.screen.Show(d.newLayout(save))
}

func (d *devScreen) newLayout(save report.Save) devLayout {
	view := packageprinters.DevView{FollowsOutput: d.askedSave == save.Number, Cache: &d.cache}
	return devLayout{save: save, keys: d.keys, view: view}
}

// handleKey closes the screen while an action uses the terminal. A failed action doesn't end the session.
func (d *devScreen) handleKey(ctx context.Context, key progress.Key) error {
	action := d.session.findAction(key)
	if action == nil {
		return nil
	}
	env := d.session.env
	d.askedSave = d.session.save.Number
	defer func() { d.screen = env.ShowScreen(d.newLayout(d.session.save), d.quit) }()
	if err := d.screen.Close(); err != nil {
		return err
	}
	options, err := env.PrintOptions()
	if err != nil {
		return err
	}
	switch err := action(ctx, options); {
	case isNotFound(err):
		env.Note("The instance isn't installed yet. Fix the lint errors first.")
	case err != nil:
		env.Note("error: %v", err)
	case d.session.observer == nil && len(d.session.copies) > 0:
		env.Note("note: the instance still runs an earlier save")
	}
	fmt.Fprintln(env.Text())
	return nil
}

// close leaves the last verdict on the terminal.
func (d *devScreen) close() error {
	if err := d.screen.Close(); err != nil {
		return err
	}
	if d.session.save.IsOpen() {
		return nil
	}
	return printVerdict(d.session.env, d.session.save)
}

// devLayout implements cli.Layout. It passes keys on to the goroutine of the session.
type devLayout struct {
	save report.Save
	keys chan<- progress.Key
	view packageprinters.DevView
}

func (l devLayout) Lines(o printers.Options, rows int, hasKeys bool) []string {
	l.view.Rows = rows
	l.view.HasKeys = hasKeys
	return packageprinters.DevScreen(l.save, o, l.view)
}

func (l devLayout) Press(key progress.Key, _ printers.Options) string {
	offer(l.keys, key)
	return ""
}
