package packages

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/edits"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/gobuild"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/runtime"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/verdict"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// maxCopies is the number of saves whose files are kept, because they may still be loaded.
const maxCopies = 3

// apply installs a copy of the sources, so that running hooks don't see later edits.
func (s *devSession) apply(ctx context.Context, display devDisplay) error {
	dir, err := os.MkdirTemp(s.guest.Dir, "sources-")
	if err != nil {
		return err
	}
	s.lint.of.bundle = dir
	if err := s.installCopy(ctx, display); err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	s.copies = append(s.copies, dir)
	if len(s.copies) > maxCopies {
		if err := os.RemoveAll(s.copies[0]); err != nil {
			s.env.Warn(err.Error())
		}
		s.copies = s.copies[1:]
	}
	return nil
}

func (s *devSession) installCopy(ctx context.Context, display devDisplay) error {
	if err := edits.Copy(s.sources, s.lint.of.bundle); err != nil {
		return err
	}
	if err := s.compile(ctx, display); err != nil {
		return err
	}
	if err := s.check(ctx); err != nil {
		return err
	}
	s.claims.NoteStatefulSets(ctx) // this save may delete one
	return s.install(ctx)
}

// compile builds the Go hooks from the user's own files, so that a debugger shows those.
func (s *devSession) compile(ctx context.Context, display devDisplay) error {
	programs, err := listGoPrograms(s.env, s.sources)
	if err != nil {
		return err
	}
	if len(programs) == 0 {
		return nil
	}
	s.save.Activity = "building the Go hooks"
	if err := display.update(ctx, s.save); err != nil {
		return err
	}
	if !s.env.Redraws(s.env.Out) { // a timeline shows no activity, and a first build may take minutes
		s.env.Note("Building the Go hooks.")
	}
	builder := gobuild.Builder{Sources: s.sources, Cache: filepath.Join(s.guest.Dir, "go"), Env: s.env.Environ()}
	s.save.BuildWarnings, err = buildGoPrograms(ctx, builder, programs, s.lint.of.bundle)
	return err
}

// check lints the package, and returns its errors. It adds the other findings to the save.
func (s *devSession) check(ctx context.Context) error {
	found, err := s.lint.inspect(ctx, s.env)
	if err != nil {
		return err
	}
	var failures []error
	var warnings []report.Finding
	for _, f := range slices.Concat(found.Items, found.Notes) {
		f.Text = strings.ReplaceAll(f.Text, s.lint.of.bundle+"/", "")
		if f.Severity == report.Error {
			failures = append(failures, errors.New(f.String()))
			continue
		}
		warnings = append(warnings, f)
	}
	s.save.NewFindings, s.save.KnownFindings = verdict.SplitFindings(warnings, s.findings)
	return errors.Join(failures...)
}

func (s *devSession) install(ctx context.Context) error {
	p, _, err := s.lint.open(ctx, s.env)
	if err != nil {
		return err
	}
	defer closePackage(s.env, p)
	settings, err := s.lint.in.read(s.env)
	if err != nil {
		return err
	}
	prepared, _, err := render.Prepare(ctx, p.Bundle, render.Inputs{Settings: settings, Format: s.lint.in.format}) // check has reported the findings
	if err != nil {
		return err
	}
	if len(s.copies) == 0 {
		s.lint.in.noteSource(s.env, prepared)
	}
	request, err := s.lint.platform.request(s.env, &s.lint.of)
	if err != nil {
		return err
	}
	s.save.Package = p.Definition.Name
	s.save.Notes = s.describeUnmet(ctx, p.Definition.Requirements)
	s.guest.SetPlatform(runtime.Platform{Values: request.Platform})
	return s.guest.Install(runtime.Desired{
		Namespace: s.instance.Namespace,
		Name:      s.instance.Name,
		Package:   p.Definition.Name,
		Version:   cmp.Or(p.Definition.Version, "dev"),
		Registry:  api.RegistrySpec{Repo: request.Registry.Repository},
		Settings:  prepared.Settings,
	}, s.lint.of.bundle)
}

func (s *devSession) describeUnmet(ctx context.Context, r bundle.Requirements) []string {
	unmet, err := objects.ListUnmet(ctx, s.cluster, r)
	if err != nil {
		return []string{"the requirements aren't checked: " + s.env.Scrub(err.Error())}
	}
	var notes []string
	for _, u := range unmet {
		if u.Unchecked {
			notes = append(notes, "a requirement isn't checked: "+u.String())
		} else {
			notes = append(notes, "a controller would wait for an unmet requirement: "+u.String())
		}
	}
	return notes
}
