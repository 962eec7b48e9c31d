package state

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const (
	// bodiesFormat changes if a reader of the previous number would misread the document.
	bodiesFormat = 1
	// bodiesLimit limits the compressed text in one Secret. The API server accepts 1 MiB.
	bodiesLimit = 900 << 10
	// bodiesMaxPlain limits the text that is unpacked from one Secret, so that a damaged or
	// malicious one can't exhaust the memory. gzip compresses by a factor of 1000 at most.
	bodiesMaxPlain = 1 << 30
)

// bodyEntry is an Entry in the Secret with the bodies.
type bodyEntry struct {
	Key             string           `json:"key"`
	ContentHash     string           `json:"contentHash"`
	UID             string           `json:"uid,omitempty"`
	ResourceVersion string           `json:"resourceVersion,omitempty"`
	InputKey        string           `json:"inputKey,omitempty"`
	Order           int              `json:"order,omitempty"`
	Awaited         bool             `json:"awaited,omitempty"`
	JobEnd          readiness.JobEnd `json:"jobEnd,omitempty"`
	IsLeft          bool             `json:"left,omitempty"`
	RanBefore       string           `json:"ranBefore,omitempty"`
	// Environments are all that have the object. Owner is one of them, if several records share the Secret.
	Environments []string        `json:"environments,omitempty"`
	Owner        *string         `json:"owner,omitempty"`
	Admitted     []Admitted      `json:"admitted,omitempty"`
	KeyChanges   KeyChanges      `json:"keyChanges,omitempty"`
	Hidden       []object.Path   `json:"hidden,omitempty"`
	Outlines     mask.Outlines   `json:"outlines,omitempty"`
	Body         json.RawMessage `json:"body,omitempty"`
}

// bodiesDocument is the text of one Secret before compression.
type bodiesDocument struct {
	Format  int         `json:"format"`
	Entries []bodyEntry `json:"entries"`
}

// errDamagedBodies means that the bodies aren't in the format of any version. They count as lost.
var errDamagedBodies = errors.New("damaged")

// decodeBodies unpacks the text of one Secret.
func decodeBodies(packed []byte) ([]bodyEntry, error) {
	unzip, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("unpacking the bodies: %w: %w", errDamagedBodies, err)
	}
	plain, err := io.ReadAll(io.LimitReader(unzip, bodiesMaxPlain+1))
	if err != nil {
		return nil, fmt.Errorf("unpacking the bodies: %w: %w", errDamagedBodies, err)
	}
	if len(plain) > bodiesMaxPlain {
		return nil, fmt.Errorf("unpacking the bodies: more than %d MiB", bodiesMaxPlain>>20)
	}
	var doc bodiesDocument
	if err := json.Unmarshal(plain, &doc); err != nil {
		return nil, fmt.Errorf("reading the bodies: %w: invalid JSON", errDamagedBodies) // err may quote a value
	}
	if doc.Format != bodiesFormat {
		return nil, fmt.Errorf("reading the bodies: format %d, this version supports format %d",
			doc.Format, bodiesFormat)
	}
	return doc.Entries, nil
}

// fill adds the bodies to the record's entries. A body with another content hash than the entry
// belongs to an apply whose end wasn't recorded, and is ignored.
func (r *Record) fill(found []bodyEntry, lazy bool) {
	at := make(map[string]int, len(r.Entries))
	for i, e := range r.Entries {
		at[e.Key.String()] = i
	}
	for _, b := range found {
		i, ok := at[b.Key]
		if !ok || b.ContentHash == "" || r.Entries[i].ContentHash != b.ContentHash {
			continue
		}
		e := b.entry(r.Entries[i].Key)
		if !lazy {
			e.Body = e.LastApplied()
			e.packed = nil
		}
		if r.Entries[i].Secrecy == HiddenPending {
			e.Secrecy = HiddenPending
		}
		r.Entries[i] = e
	}
}

// entry returns the entry of the record that the body belongs to. Its body isn't decoded.
func (b bodyEntry) entry(k Key) Entry {
	return Entry{
		Key:             k,
		ContentHash:     b.ContentHash,
		UID:             b.UID,
		ResourceVersion: b.ResourceVersion,
		InputKey:        b.InputKey,
		Order:           b.Order,
		Hidden:          b.Hidden,
		Outlines:        b.Outlines,
		Awaited:         b.Awaited,
		JobEnd:          b.JobEnd,
		IsLeft:          b.IsLeft,
		RanBefore:       b.RanBefore,
		environments:    b.Environments,
		Admitted:        b.Admitted,
		KeyChanges:      b.KeyChanges,
		packed:          b.Body,
	}
}

// encodeBodies packs the entries, which are sorted by state key, into as few texts as the limit
// allows. The same entries always give the same texts. The notes name objects whose body was left
// out, and why.
func encodeBodies(entries []Entry, limit int) (packed [][]byte, notes []string, err error) {
	texts, omitted, err := encodeEach(entries)
	if err != nil {
		return nil, nil, err
	}
	p := packer{limit: limit}
	for i, e := range entries {
		text := texts[i]
		note := omitted[i]
		if !p.fits(text) {
			note = fmt.Sprintf("the last-applied body of %s is not recorded: it is too large", e.Key.Ref())
			e.Body = nil
			e.packed = nil
			e.Outlines = nil
			text, _, err = encodeBody(e)
			if err != nil {
				return nil, nil, err
			}
		}
		if note != "" {
			notes = append(notes, note)
		}
		if err := p.add(text); err != nil {
			return nil, nil, fmt.Errorf("packing the bodies: %w", err)
		}
	}
	packed, err = p.finish()
	if err != nil {
		return nil, nil, fmt.Errorf("packing the bodies: %w", err)
	}
	return packed, notes, nil
}

// encodeEach encodes the entries on all cores. The check for secret values is most of the time that
// a save takes.
func encodeEach(entries []Entry) (texts [][]byte, notes []string, err error) {
	texts = make([][]byte, len(entries))
	notes = make([]string, len(entries))
	var group errgroup.Group
	workers := runtime.GOMAXPROCS(0)
	for first := range workers {
		group.Go(func() (err error) {
			for i := first; i < len(entries) && err == nil; i += workers {
				texts[i], notes[i], err = encodeBody(entries[i])
			}
			return err
		})
	}
	return texts, notes, group.Wait()
}

// encodeBody encodes one entry. It leaves out a body that contains secret values.
func encodeBody(e Entry) (text []byte, note string, err error) {
	b := bodyEntry{
		Key:             e.Key.String(),
		ContentHash:     e.ContentHash,
		UID:             e.UID,
		ResourceVersion: e.ResourceVersion,
		InputKey:        e.InputKey,
		Order:           e.Order,
		Hidden:          e.Hidden,
		Outlines:        e.Outlines,
		Awaited:         e.Awaited,
		JobEnd:          e.JobEnd,
		IsLeft:          e.IsLeft,
		RanBefore:       e.RanBefore,
		Environments:    e.environments,
		Owner:           e.owner,
		Admitted:        e.Admitted,
		KeyChanges:      e.KeyChanges,
	}
	switch {
	case e.Body == nil:
		b.Body = e.packed // as it was stored
	case !IsStorable(e.Body, e.Hidden):
		b.Outlines = nil
		note = fmt.Sprintf("the last-applied body of %s is not recorded: it contains secret values", e.Key.Ref())
	default:
		b.Body, err = object.EncodeJSON(e.Body)
		if err != nil {
			return nil, "", fmt.Errorf("recording %s: %w", e.Key.Ref(), err)
		}
	}
	text, err = object.EncodeJSON(b)
	if err != nil {
		return nil, "", fmt.Errorf("recording %s: %w", e.Key.Ref(), err)
	}
	return text, note, nil
}
