package helmrecords

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// ReadHistory returns all revisions of a release. It warns about a damaged one, and leaves it out.
func (s *Source) ReadHistory(ctx context.Context, at state.Address) (*history.History, error) {
	histories, errs := s.ReadHistories(ctx, []state.Address{at})
	return histories[0], errs[0]
}

// ReadHistories is ReadHistory for several releases side by side. The warnings have the order of the releases.
func (s *Source) ReadHistories(ctx context.Context, all []state.Address) ([]*history.History, []error) {
	histories := make([]*history.History, len(all))
	damages := make([][]error, len(all))
	errs := cluster.TryEachBounded(maxConcurrentReads, all, func(i int, at state.Address) (err error) {
		histories[i], err = s.readHistory(ctx, at, func(damage error) { damages[i] = append(damages[i], damage) })
		return err
	})
	for _, damage := range slices.Concat(damages...) {
		s.Host.Warn("%v", damage)
	}
	return histories, errs
}

func (s *Source) readHistory(ctx context.Context, at state.Address, reportDamage func(error)) (*history.History, error) {
	var headers []storage.Header
	var releases []storage.Release
	all := s.findHeaders(at)
	found, failures := s.readAll(ctx, all)
	if !slices.Contains(failures, nil) {
		return nil, errors.Join(failures...)
	}
	for i, err := range failures {
		switch {
		case errors.Is(err, storage.ErrUnavailable): // only that revision may tell which values are secret
			return nil, err
		case err != nil:
			reportDamage(err)
		default:
			headers = append(headers, all[i])
			releases = append(releases, found[i])
		}
	}
	return s.buildHistory(at, headers, releases)
}

// ReadRevisions returns a history with one revision, the one before it, and against unless that is 0.
func (s *Source) ReadRevisions(ctx context.Context, at state.Address, number, against int) (*history.History, error) {
	all := s.findHeaders(at)
	numbers := history.NewInMemory(at, nil)
	previous := 0
	for _, h := range all {
		numbers.Append(history.Revision{Number: h.Revision}, nil)
		if h.Revision < number {
			previous = h.Revision
		}
	}
	for _, wanted := range []int{number, cmp.Or(against, number)} {
		if _, err := numbers.Find(wanted); err != nil {
			return nil, err
		}
	}
	if previous != number-1 && against == 0 {
		s.Host.Note("Helm no longer has revision %d, so the diff also has the changes of earlier revisions", number-1)
	}
	headers := slice.Filter(all, func(h storage.Header) bool { return slices.Contains([]int{number, previous, against}, h.Revision) })
	releases, failures := s.readAll(ctx, headers)
	if err := errors.Join(failures...); err != nil {
		return nil, err
	}
	return s.buildHistory(at, headers, releases)
}

// readAll returns the content or the error of each revision.
func (s *Source) readAll(ctx context.Context, headers []storage.Header) ([]storage.Release, []error) {
	releases := make([]storage.Release, len(headers))
	failures := cluster.TryEachBounded(maxConcurrentReads, headers, func(i int, header storage.Header) (err error) {
		releases[i], err = s.readRevision(ctx, header)
		return err
	})
	return releases, failures
}

func (s *Source) buildHistory(at state.Address, headers []storage.Header, releases []storage.Release) (*history.History, error) {
	hasher := mask.Hasher{Key: s.hashKey, Secrets: storage.FindSecrets(s.Host.Masker(false), releases...)}
	past := history.NewInMemory(at, s.hashKey)
	for i, release := range releases {
		entries, err := toEntries(at.Manifest, release.Objects, hasher)
		if err != nil {
			return nil, err
		}
		r := history.DescribeLastRun(&state.Record{LastRun: describeRun(headers[i], release)})
		r.Message = describeResult(release.Description, hasher.Secrets)
		r.HelmStatus = release.Status
		r.Charts = []history.Chart{{
			Release:    at.Manifest,
			Namespace:  release.Namespace,
			Name:       release.Chart.Name,
			Version:    release.Chart.Version,
			AppVersion: release.Chart.AppVersion,
		}}
		past.Append(r, entries)
	}
	return past, nil
}

// describeResult masks Helm's description. After a failure, that may quote a whole patch or object.
func describeResult(description string, secrets *mask.Secrets) string {
	text := secrets.Scrub(description)
	start, _, quotesObject := strings.Cut(text, "{")
	if quotesObject {
		return start + mask.Hidden
	}
	return text
}
