package remote

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

func TestChoose(t *testing.T) {
	broken := errors.New("connection refused")
	for name, c := range map[string]struct {
		wanted Way
		here   map[Way]bool
		fails  Way
		want   Way
		asked  []Way
		err    string
	}{
		"the socket first":                       {here: map[Way]bool{Socket: true, Exec: true, Deckhouse: true}, want: Socket, asked: []Way{Socket}},
		"then a Pod":                             {here: map[Way]bool{Exec: true, Deckhouse: true}, want: Exec, asked: []Way{Socket, Exec}},
		"then Deckhouse":                         {here: map[Way]bool{Deckhouse: true}, want: Deckhouse, asked: []Way{Socket, Exec, Deckhouse}},
		"wanted":                                 {wanted: Deckhouse, here: map[Way]bool{Socket: true, Deckhouse: true}, want: Deckhouse, asked: []Way{Deckhouse}},
		"the selected way is missing":            {wanted: Exec, here: map[Way]bool{Socket: true}, asked: []Way{Exec}, err: "not found by exec"},
		"the selected way fails":                 {fails: Exec, here: map[Way]bool{Deckhouse: true}, asked: []Way{Socket, Exec}, err: "connection refused"},
		"all ways fail and report their reasons": {asked: []Way{Socket, Exec, Deckhouse}, err: `no packages controller found (socket: not found by socket; exec: not found by exec; deckhouse: not found by deckhouse): start one with "packages controller", or run a package from its directory with "packages dev"`},
	} {
		t.Run(name, func(t *testing.T) {
			var asked []Way
			looks := map[Way]Look{}
			for _, way := range Ways() {
				looks[way] = func(context.Context) (debug.Transport, error) {
					asked = append(asked, way)
					switch {
					case c.fails == way:
						return nil, broken
					case !c.here[way]:
						return nil, &AbsentError{Way: way, Why: "not found by " + string(way)}
					}
					return debug.Socket{Path: string(way)}, nil
				}
			}
			got, err := Choose(t.Context(), c.wanted, looks)
			assert.Equal(t, c.asked, asked)
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			assert.Equal(t, debug.Socket{Path: string(c.want)}, got)
		})
	}
}

func TestParseWay(t *testing.T) {
	for _, name := range append(Names(), "") {
		way, err := ParseWay(name)
		require.NoError(t, err)
		assert.Equal(t, Way(name), way)
	}
	_, err := ParseWay("ssh")
	require.EqualError(t, err, `wanted socket, exec, deckhouse, found "ssh"`)
}
