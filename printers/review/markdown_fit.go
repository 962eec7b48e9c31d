package review

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// fitting is the start of a comment that fits into its room.
type fitting struct {
	parts           []string
	size, shortened int
	// intact is the number of parts at the start that keep their essential lines.
	intact int
}

// fit cuts each part to a number of bytes, and stops where the room ends.
func fit(folds []fold, each, room int) fitting {
	var out fitting
	for i, f := range folds {
		part, whole := f.markdown(max(each, f.essentialBytes))
		isIntact := out.size+len(part) <= room
		if !isIntact && f.essentialBytes > 0 {
			part, whole = f.markdown(room - out.size - len(f.summary) - leastFolded)
		}
		if out.size+len(part) > room {
			break
		}
		out.parts = append(out.parts, part)
		out.size += len(part)
		if !whole {
			out.shortened++
		}
		if !isIntact {
			break
		}
		out.intact = i + 1
	}
	return out
}

// fitFolds shortens the longest parts until all fit. If that isn't enough, it leaves out the last. Details give way
// before a loss or a refusal is left out. The content of new objects gets the remaining room.
func fitFolds(folds []fold, room int) string {
	findLongest := func(parts int) int {
		return sort.Search(room, func(each int) bool { return fit(folds, each, room).intact < parts }) - 1
	}
	urgent := 0
	for i, f := range folds {
		if f.isUrgent {
			urgent = i + 1
		}
	}
	each := findLongest(len(folds))
	if each < leastFolded {
		each = min(leastFolded, findLongest(urgent))
	}
	kept := fit(folds, each, room)
	var gaps []string
	dropped := len(folds) - len(kept.parts)
	if kept.shortened+dropped > 0 {
		gaps = append(gaps, fmt.Sprintf("%d of %d entries are shortened, and the last %d are left out. ",
			kept.shortened, len(folds), dropped))
	}
	cut := addContents(folds, kept.parts, room-kept.size)
	if cut > 0 {
		gaps = append(gaps, "The YAML of new objects is shortened or left out in "+wording.Count(cut, "entry")+". ")
	}
	text := strings.Join(kept.parts, "")
	if gaps != nil {
		text += "> **This comment is incomplete:** " + strings.Join(gaps, "") + "The first line counts all objects. `-o html` shows everything.\n"
	}
	return text
}

// addContents adds the content of new objects to their parts, the smallest first. Those that don't fit
// share the last room. It returns their number.
func addContents(folds []fold, parts []string, room int) (cut int) {
	var order []int
	complete := map[int]string{}
	for i, f := range folds[:len(parts)] {
		if len(f.content) > 0 {
			order = append(order, i)
			complete[i] = f.addContent(parts[i], math.MaxInt)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return len(complete[a]) - len(complete[b]) })
	for done, i := range order {
		part := complete[i]
		if len(part)-len(parts[i]) > room {
			cut++
			share := room / (len(order) - done)
			part = folds[i].addContent(parts[i], share-leastFolded/2)
			if share < leastFolded || len(part)-len(parts[i]) > room {
				continue
			}
		}
		room = room - len(part) + len(parts[i])
		parts[i] = part
	}
	return cut
}

// addContent returns a part with the start of its content. If the part has lines, the content is folded on its own.
func (f fold) addContent(part string, maxBytes int) string {
	content := fold{summary: "YAML", lines: f.content, open: f.isContentOpen}
	if len(f.lines) == 0 {
		content.summary = f.summary
		part = ""
	}
	text, _ := content.markdown(maxBytes)
	return part + text
}
