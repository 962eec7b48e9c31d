package chart

import (
	"context"
	"slices"
)

// Renderings renders one request as an installation, as an upgrade and with samples. It renders each of them only
// once. It isn't safe for concurrent use.
type Renderings struct {
	chart   *Chart
	request Request
	results map[variant]*Result
}

type variant struct {
	release Release
	sample  Sample
}

// NewRenderings renders nothing yet. It ignores the release and the sample of the request.
func (c *Chart) NewRenderings(r Request) *Renderings {
	return &Renderings{chart: c, request: r, results: map[variant]*Result{}}
}

// Render is like [Chart.Render]. The caller may change the lists of the result, but not the bodies of its objects.
func (s *Renderings) Render(ctx context.Context, release Release, sample Sample) (*Result, error) {
	plain := s.results[variant{release, NoSample}]
	if plain != nil && len(plain.Generators) == 0 { // a sample has nothing to replace
		return plain.copyLists(), nil
	}
	wanted := variant{release, sample}
	if s.results[wanted] == nil {
		result, err := s.chart.Render(ctx, s.newRequest(release, sample))
		if err != nil {
			return nil, err
		}
		s.results[wanted] = result
		if len(result.Generators) == 0 {
			s.results[variant{release, NoSample}] = result
		}
	}
	return s.results[wanted].copyLists(), nil
}

func (s *Renderings) newRequest(release Release, sample Sample) Request {
	r := s.request
	r.Release = release
	r.Sample = sample
	return r
}

func (r Result) copyLists() *Result {
	r.CRDs = slices.Clone(r.CRDs)
	r.Objects = slices.Clone(r.Objects)
	r.Hooks = slices.Clone(r.Hooks)
	r.Warnings = slices.Clone(r.Warnings)
	return &r
}
