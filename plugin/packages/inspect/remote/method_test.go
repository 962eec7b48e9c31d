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
		wanted Method
		here   map[Method]bool
		fails  Method
		want   Method
		asked  []Method
		err    string
	}{
		"the socket first":                       {here: map[Method]bool{Socket: true, Exec: true, Deckhouse: true}, want: Socket, asked: []Method{Socket}},
		"then a Pod":                             {here: map[Method]bool{Exec: true, Deckhouse: true}, want: Exec, asked: []Method{Socket, Exec}},
		"then Deckhouse":                         {here: map[Method]bool{Deckhouse: true}, want: Deckhouse, asked: []Method{Socket, Exec, Deckhouse}},
		"wanted":                                 {wanted: Deckhouse, here: map[Method]bool{Socket: true, Deckhouse: true}, want: Deckhouse, asked: []Method{Deckhouse}},
		"the selected way is missing":            {wanted: Exec, here: map[Method]bool{Socket: true}, asked: []Method{Exec}, err: "not found by exec"},
		"the selected way fails":                 {fails: Exec, here: map[Method]bool{Deckhouse: true}, asked: []Method{Socket, Exec}, err: "connection refused"},
		"all ways fail and report their reasons": {asked: []Method{Socket, Exec, Deckhouse}, err: `no packages controller found (socket: not found by socket; exec: not found by exec; deckhouse: not found by deckhouse): start one with "packages controller", or run a package from its directory with "packages dev"`},
	} {
		t.Run(name, func(t *testing.T) {
			var asked []Method
			finders := map[Method]FindFunc{}
			for _, method := range Methods() {
				finders[method] = func(context.Context) (debug.Transport, error) {
					asked = append(asked, method)
					switch {
					case c.fails == method:
						return nil, broken
					case !c.here[method]:
						return nil, &AbsentError{Method: method, Why: "not found by " + string(method)}
					}
					return debug.Socket{Path: string(method)}, nil
				}
			}
			got, err := Choose(t.Context(), c.wanted, finders)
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
		method, err := ParseMethod(name)
		require.NoError(t, err)
		assert.Equal(t, Method(name), method)
	}
	_, err := ParseMethod("ssh")
	require.EqualError(t, err, `wanted socket, exec, deckhouse, found "ssh"`)
}
