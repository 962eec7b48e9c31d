package rollback

import (
	"maps"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A record hashes a whole field because of a password, such as a URL or a file. A rollback must still restore the rest of
// that field without a flag. So it puts passwords into the outline of the field, see mask.Outline.

// withLive returns a destination that searches the live objects on demand.
func (d Destination) withLive(live map[object.Ref]Live) Destination {
	d.live = map[object.Ref][]map[string]any{}
	var bodies []map[string]any
	for ref, found := range live {
		bodies = append(bodies, found.Body)
		d.live[history.FindFamily(ref)] = append(d.live[history.FindFamily(ref)], found.Body)
	}
	d.passwords = sync.OnceValue(func() mask.Passwords { return mask.Hasher{Key: d.HashKey}.FindPasswords(bodies...) })
	return d
}

// listSuccessors returns the recorded objects that may have a password of the destination under another name. A generated
// name changes with the content, and a release may have moved the password into a Secret.
func (d Destination) listSuccessors() []state.Entry {
	outlines := d.indexOutlines()
	if len(outlines) == 0 {
		return nil
	}
	return slice.Filter(d.Record.Entries, func(e state.Entry) bool {
		return (len(e.Outlines) > 0 || isSecret(e.Key.Ref())) && len(outlines[e.Key.Ref()]) == 0
	})
}

func (d Destination) indexOutlines() map[object.Ref]mask.Outlines {
	outlines := map[object.Ref]mask.Outlines{}
	for _, e := range d.Entries {
		if len(e.Outlines) > 0 {
			outlines[e.Key.Ref()] = e.Outlines
		}
	}
	return outlines
}

// fillPasswords replaces the hashes of fields whose passwords are still in the cluster.
func (r *Restoration) fillPasswords(e state.Entry, body, live map[string]any) map[string]any {
	if len(e.Outlines) == 0 || !containsHash(body) {
		return body
	}
	return r.newKeyHasher().Fill(body, e.Outlines, e.FindOriginals(live, r.newKeyHasher()).AsPasswords(), r.destination.passwords())
}

// fillDocuments replaces the remaining hashes of files. A file gets its earlier passwords, since KeepPasswords decides on
// these with all that its Pods read. In place of a lost password, it gets today's one of the same name.
func (r *Restoration) fillDocuments(e state.Entry, body, live map[string]any) map[string]any {
	ref := e.Key.Ref()
	listOpen := func() mask.Outlines {
		return slice.Filter(e.Outlines, func(o mask.Outline) bool { return o.IsDocument() && mask.IsKeyed(o.Path.In(body)) })
	}
	if len(listOpen()) == 0 {
		return body
	}
	known := []mask.Passwords{r.findEarlier(e, live).AsPasswords(), r.destination.passwords()}
	body = r.newKeyHasher().Fill(body, listOpen(), known...)
	lost := listOpen()
	if len(lost) == 0 {
		return body
	}
	body = lost.FillByName(body, r.destination.live[history.FindFamily(ref)], known...)
	if len(listOpen()) < len(lost) {
		r.secrets = append(r.secrets, IrreversibleChange{ref, "its passwords differ from " + r.destination.Name})
	}
	return body
}

// onlyAddsPasswords reports whether the remaining hashes are passwords that replace no live value, because a later run
// has removed their fields. Restoring them undoes no rotation.
func onlyAddsPasswords(e state.Entry, current currentValues) bool {
	return len(current.taken) == 0 && len(current.lost) > 0 && len(e.Outlines.Exclude(current.lost)) == 0
}

// FindInSecrets returns what the password rule must know about the Secrets of the destination.
func (r *Restoration) FindInSecrets() *mask.Secrets {
	var desired []map[string]any
	for _, o := range r.Objects {
		desired = append(desired, o.Body)
	}
	entries := slices.Concat(r.destination.Entries, r.destination.Record.Entries)
	live := slices.Concat(slices.Collect(maps.Values(r.destination.live))...)
	recorded := state.FindInSecrets(entries, r.newKeyHasher(), slices.Concat(desired, live)...)
	return mask.FindInManifest(desired).With(recorded)
}
