package chartsource

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// These are the media types of the layer that contains a chart.
const (
	chartLayer    = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
	oldChartLayer = "application/tar+gzip"
)

// fromRegistry pulls a chart. A tag can't contain the '+' of a version, so Helm writes
// '_' instead.
func (f Fetcher) fromRegistry(ctx context.Context, s Source) (*chart.Chart, error) {
	ref, err := registry.ParseReference(s.Name)
	if err != nil {
		return nil, err
	}
	client, err := registry.New(f.options(s, ref.Host))
	if err != nil {
		return nil, err
	}
	if ref.Tag == "" && ref.Digest == "" {
		tag, err := findTag(ctx, client, ref, s.Version)
		if err != nil {
			return nil, err
		}
		ref = ref.WithTag(tag)
	}
	artifact, err := client.Pull(ctx, ref)
	if err != nil {
		return nil, err
	}
	c, err := readArtifactChart(ctx, artifact)
	if err := errors.Join(err, artifact.Close()); err != nil {
		return nil, err
	}
	return c, matches(s.Version, c)
}

// readArtifactChart reads the chart from an artifact. It reads the whole layer, because the
// digest is only verified at the end.
func readArtifactChart(ctx context.Context, artifact *registry.Artifact) (*chart.Chart, error) {
	layer, err := artifact.FindLayer(chartLayer, oldChartLayer)
	if err != nil {
		return nil, err
	}
	if layer.Size > maxArchive {
		return nil, fmt.Errorf("the chart has %d bytes, the limit is %d", layer.Size, maxArchive)
	}
	data, err := layer.ReadAll(ctx)
	if err != nil {
		return nil, err
	}
	return chart.LoadArchive(bytes.NewReader(data))
}

// findTag returns the tag for a version. It only lists the tags if the version isn't
// exact.
func findTag(ctx context.Context, client *registry.Client, ref registry.Reference, wanted string) (string, error) {
	if isCompleteVersion(wanted) {
		return strings.ReplaceAll(wanted, "+", "_"), nil
	}
	tags, err := client.Tags(ctx, ref)
	if err != nil {
		return "", fmt.Errorf("look for a version: %w", err)
	}
	for i, t := range tags {
		tags[i] = strings.ReplaceAll(t, "_", "+")
	}
	version, err := chooseTag(wanted, tags)
	return strings.ReplaceAll(version, "+", "_"), err
}

// matches refuses a chart whose own version isn't the requested one. The tag or the
// index may be wrong.
func matches(wanted string, c *chart.Chart) error {
	if wanted == "" {
		return nil
	}
	if _, err := chooseVersion(wanted, []string{c.Metadata().Version}); err != nil {
		return fmt.Errorf("wanted version %s, found %s in Chart.yaml", wanted, c.Metadata().Version)
	}
	return nil
}
