package lint

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint/flow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

const unbuiltRule = "unbuilt"

// unbuiltImages warns that lint has used placeholders.
func unbuiltImages(p *Package, found func(report.Severity, string, string)) {
	for _, name := range slices.Sorted(maps.Keys(p.UnbuiltImages)) {
		found(report.Warning, p.UnbuiltImages[name], missingDigestText(name))
	}
}

// uncompiledHooks warns that lint couldn't check the hooks, and notes those that it has checked in an older program.
func uncompiledHooks(p *Package, found func(report.Severity, string, string)) {
	for _, f := range DescribeUnbuilt(p.GoPrograms, report.Warning) {
		found(f.Severity, f.File, f.Text)
	}
}

func missingDigestText(name string) string {
	return fmt.Sprintf("image %q has no digest: push the image, and add its digest to %s", name, bundle.DigestsFile)
}

func formatBuildCommand(dir, file string) string {
	up := strings.Repeat("../", strings.Count(dir, "/"))
	return fmt.Sprintf("CGO_ENABLED=0 GOOS=linux GOARCH=amd64 go build -C %s -o %s", dir, up+strings.TrimPrefix(file, "hooks/"))
}

// DescribeUnbuilt returns a note for each outdated program, and a finding with the given severity for a missing one.
func DescribeUnbuilt(programs []bundle.GoProgram, ifMissing report.Severity) []report.Finding {
	var all []report.Finding
	for _, p := range programs {
		advice := ": run " + formatBuildCommand(p.Dir, p.File)
		switch {
		case p.IsMissing:
			all = append(all, report.Finding{Severity: ifMissing, Rule: unbuiltRule, File: p.Dir, Text: "the Go hooks aren't compiled" + advice})
		case p.IsOutdated:
			all = append(all, report.Finding{Severity: report.Note, Rule: unbuiltRule, File: p.File, Text: "the program is older than its sources" + advice})
		}
	}
	return all
}

// CheckBuilt finds the parts that a package lacks for publishing: digests of images and compiled
// hooks. A finding is only a Warning if the package may work without the part.
func CheckBuilt(ctx context.Context, b *bundle.Bundle, masker mask.Masker) []report.Finding {
	var all []report.Finding
	add := func(severity report.Severity, file string, line int, text string) {
		all = append(all, report.Finding{Severity: severity, Rule: unbuiltRule, File: file, Line: line, Text: text})
	}
	for _, f := range DescribeUnbuilt(b.GoPrograms(), report.Error) {
		if f.Severity == report.Error {
			all = append(all, f)
		}
	}
	unbuilt := b.UnbuiltImages()
	reads := missingImageReads(b)
	for name, dir := range unbuilt {
		if _, isRead := reads[name]; isRead {
			add(report.Error, dir, 0, missingDigestText(name))
		} else {
			add(report.Warning, dir, 0, missingDigestText(name))
		}
	}
	for name, read := range reads {
		if name != anyKey && unbuilt[name] == "" { // the template may have a fallback
			add(report.Warning, read.File, read.Line, missingDigestText(name))
		}
	}
	if len(unbuilt)+len(reads) > 0 {
		for _, f := range findEmptyImages(ctx, b, masker) {
			add(f.Severity, f.File, 0, f.Text)
		}
	}
	return report.NewFindings("", all).Items
}

// anyKey stands for a key that a template computes.
const anyKey = "*"

// missingImageReads returns the places where templates read an image without a digest, by its name.
func missingImageReads(b *bundle.Bundle) map[string]flow.Read {
	reads := map[string]flow.Read{}
	for _, read := range flow.Reads(b.FS) {
		name, isImage := strings.CutPrefix(strings.Join(read.Path, "."), "Application.Package.Images.")
		if isImage && b.Digests[name] == "" {
			reads[name] = read
		}
	}
	return reads
}

// findEmptyImages renders the package with example settings, and finds containers without an image.
func findEmptyImages(ctx context.Context, b *bundle.Bundle, masker mask.Masker) []report.Finding {
	var rendered *render.Result
	p, _, err := render.Prepare(ctx, b, render.Inputs{Complete: true})
	if err == nil {
		rendered, err = p.Render(ctx, render.Request{
			Instance: render.Instance{Namespace: "default", Name: "test"},
			Masker:   masker,
		})
	}
	if rendered == nil { // the package may need real settings
		return []report.Finding{{
			Severity: report.Warning,
			File:     bundle.TemplatesDir,
			Text:     "the images of containers aren't checked: " + err.Error(),
		}}
	}
	return rule{check: emptyImages}.run(&Package{IsRendered: true, Objects: rendered.All()})
}
