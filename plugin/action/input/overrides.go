package input

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxImageNames limits the number of images in an error.
const maxImageNames = 10

// loadOverrides parses the overrides of the source and reads their files.
func (loader *Loader) loadOverrides(l *Loaded) (err error) {
	l.Overrides, err = override.Parse(l.Source.Overrides, func(path string) ([]byte, error) {
		return loader.readValuesFile(l.Source, path)
	})
	for _, item := range l.Overrides.Vars.Items() {
		varErr := l.File.CheckVar(item.Key)
		if varErr != nil && !l.Source.isBaseline {
			err = errors.Join(err, fmt.Errorf("%s: %w", item, varErr))
		}
	}
	return err
}

// readValuesFile reads a file of --values or --set-file. It refuses a large one before that fills the memory.
func (loader *Loader) readValuesFile(s Source, path string) ([]byte, error) {
	const maxBytes = yamlio.MaxDocumentBytes
	if IsStream(path) {
		return loader.readStream(path, maxBytes)
	}
	if strings.Contains(path, "://") {
		return nil, fmt.Errorf("wanted a file, found the URL %s: download it first", mask.BareURL(path))
	}
	if info, statErr := os.Stat(path); statErr == nil { // otherwise reading it fails, or finds it in a commit
		if err := inputfile.CheckSize(info.Size(), maxBytes); err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
	}
	return s.readOldOrNew(path)
}

// checkChartsBeforeBuild is checkSingleChart for the types that always have charts. Otherwise another
// chart could first fail with values that aren't meant for it.
func (l *Loaded) checkChartsBeforeBuild() error {
	var charts []string
	for _, m := range l.Manifests {
		if l.Selected[m.Name] && (m.Type == builder.TypeHelm || m.Type == builder.TypeHelmfile) {
			charts = append(charts, m.Name)
		}
	}
	return l.checkSingleChart(charts)
}

// selectOverrides returns the overrides for a manifest. One that isn't selected still gets the images,
// so that an object in two manifests stays equal.
func (l *Loaded) selectOverrides(manifest string) override.Overrides {
	if l.Selected[manifest] {
		return l.Overrides
	}
	return override.Overrides{Images: l.Overrides.Images, Vars: l.Overrides.Vars}
}

// checkSingleChart refuses values for several manifests, since most charts have keys such as image.tag.
func (l *Loaded) checkSingleChart(manifests []string) error {
	if len(manifests) < 2 || len(l.Overrides.Values.Items()) == 0 || l.Source.isBaseline {
		return nil
	}
	return fmt.Errorf("%s would change the charts of the manifests %s: select one with --manifest",
		l.Overrides.Values.Items()[0], strings.Join(manifests, ", "))
}

// checkOverrides returns an error for each override that matches nothing in the selected manifests.
func (loader *Loader) checkOverrides(l *Loaded, results []builder.Result, deployed map[string][]string, isLenient bool) error {
	if l.Source.isBaseline {
		return nil // it may be older than an image or a key
	}
	results = slice.Filter(results, func(r builder.Result) bool { return l.Selected[r.Manifest] })
	var charts []string
	for _, r := range results {
		if r.HasCharts {
			charts = append(charts, r.Manifest)
		}
	}
	errs := []error{l.checkSingleChart(charts)}
	if l.Source.SkipCRDs && len(charts) == 0 {
		errs = append(errs, errors.New("--skip-crds matches nothing: no selected manifest has a chart"))
	}
	for _, item := range l.Overrides.Items() {
		switch {
		case isMatched(item, results), isForUpgrade(item, results):
		case item.Flag == override.FlagImage:
			errs = append(errs, ExplainUnmatchedImage(item, builder.ListImageNames(results)))
		case len(charts) == 0:
			errs = append(errs, fmt.Errorf("%s matches nothing: no selected manifest has a chart", item))
		default:
			r := results[slices.IndexFunc(results, func(r builder.Result) bool { return r.HasCharts })]
			errs = append(errs, loader.checkUnusedKey(item, r.UnusedOverrides[item], deployed[r.Manifest], isLenient))
		}
	}
	return errors.Join(errs...)
}

func isMatched(item override.Item, results []builder.Result) bool {
	return slices.ContainsFunc(results, func(r builder.Result) bool { return slices.Contains(r.Overrides, item) })
}

// isForUpgrade reports whether an override names an image of a release's first upgrade.
func isForUpgrade(item override.Item, results []builder.Result) bool {
	for _, r := range results {
		for _, release := range r.Releases {
			if item.Flag == override.FlagImage && slices.Contains(release.UpgradeImages, item.Key) {
				return true
			}
		}
	}
	return false
}

// ListUnmatchedImages returns the names of --image that no selected manifest has used. After a successful build, only
// an upgrade has these images.
func (l *Loaded) ListUnmatchedImages(results []builder.Result) (names []string) {
	results = slice.Filter(results, func(r builder.Result) bool { return l.Selected[r.Manifest] })
	for _, item := range l.Overrides.Images.Items() {
		if !isMatched(item, results) {
			names = append(names, item.Key)
		}
	}
	return names
}

// checkUnusedKey only refuses a key that seems misspelt, or whose setting the run would lose. Deploy scripts keep
// passing keys that their charts dropped long ago.
func (loader *Loader) checkUnusedKey(item override.Item, unused chart.UnusedKey, deployed []string, isLenient bool) error {
	text := fmt.Sprintf("%s matches nothing: %s", item, unused)
	hadEffect := slices.Contains(deployed, item.Key)
	switch {
	case unused.Nearest == nil && !hadEffect:
		loader.report(plan.Note(plan.TypeUnusedValue, "%s", text))
	case isLenient:
		loader.report(plan.Caution(plan.TypeUnusedValue, "%s", text))
	case hadEffect:
		return fmt.Errorf("%s\nthe key had an effect in the deployed revision: pass its new name, or use --lenient to ignore it", text)
	default:
		return fmt.Errorf("%s\ncorrect the key, or use --lenient to ignore it", text)
	}
	return nil
}

// ExplainUnmatchedImage returns the error for an --image that has none of these names.
func ExplainUnmatchedImage(item override.Item, names []string) error {
	if len(names) == 0 {
		return fmt.Errorf("%s matches nothing: the selected manifests have no containers", item)
	}
	return fmt.Errorf("%s matches nothing: wanted the name of an image without its tag. The selected manifests have %s",
		item, wording.List(names, maxImageNames))
}
