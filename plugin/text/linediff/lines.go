package linediff

import (
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/aymanbagabas/go-udiff/lcs"
)

// Edit replaces the lines [A0,A1) of the old text with the lines [B0,B1) of the new
// text.
type Edit struct{ A0, A1, B0, B1 int }

// maxAnchorDepth limits how often the text between two anchors is searched for more
// anchors. Without it, texts with many repeated lines would take quadratic time.
const maxAnchorDepth = 8

// Compare compares two texts by lines. The edits are sorted, and there is at least
// one unchanged line between two edits. The first and last lines of an edit differ.
//
// Lines that occur exactly once in both texts are anchors. The library's bidirectional
// search compares the text between the anchors. By itself, the library stops after a
// hundred edits and reports the whole remaining text as changed, so equal lines of a
// large file would appear as changes. Memory grows linearly.
func Compare(a, b []string) []Edit {
	d := newDiffer(a, b)
	d.search(0, len(a), 0, len(b), 0)
	d.alignBlocks(a, b)
	return d.edits
}

type differ struct {
	a, b []rune // each distinct line has a number, which is fast to compare
	// These are the number of occurrences of a line in the current range, and its last
	// position.
	seenA, seenB []int32
	lastB        []int32
	edits        []Edit
}

// match pairs line x of the old text with line y of the new text.
type match struct{ x, y int }

func newDiffer(a, b []string) *differ {
	ids := make(map[string]rune, max(len(a), len(b)))
	number := func(lines []string) []rune {
		out := make([]rune, len(lines))
		for i, line := range lines {
			id, ok := ids[line]
			if !ok {
				id = rune(len(ids))
				ids[line] = id
			}
			out[i] = id
		}
		return out
	}
	d := &differ{a: number(a), b: number(b)}
	d.seenA = make([]int32, len(ids))
	d.seenB = make([]int32, len(ids))
	d.lastB = make([]int32, len(ids))
	return d
}

func (d *differ) search(a0, a1, b0, b1, depth int) {
	for a0 < a1 && b0 < b1 && d.a[a0] == d.b[b0] {
		a0 = a0 + 1
		b0 = b0 + 1
	}
	for a0 < a1 && b0 < b1 && d.a[a1-1] == d.b[b1-1] {
		a1 = a1 - 1
		b1 = b1 - 1
	}
	if a0 == a1 || b0 == b1 {
		d.emit(a0, a1, b0, b1)
		return
	}
	d.count(a0, a1, b0, b1)
	var anchors []match
	if depth < maxAnchorDepth {
		anchors = d.anchors(a0, a1)
	}
	left := d.listSharedLines(a0, a1, d.a, d.seenB)
	right := d.listSharedLines(b0, b1, d.b, d.seenA)
	d.forget(a0, a1, b0, b1)

	if len(anchors) == 0 {
		d.fill(left, right, match{a0, b0}, match{a1, b1})
		return
	}
	for _, m := range anchors {
		d.search(a0, m.x, b0, m.y, depth+1)
		a0 = m.x + 1
		b0 = m.y + 1
	}
	d.search(a0, a1, b0, b1, depth+1)
}

func (d *differ) count(a0, a1, b0, b1 int) {
	for i := a0; i < a1; i++ {
		d.seenA[d.a[i]]++
	}
	for i := b0; i < b1; i++ {
		d.seenB[d.b[i]]++
		d.lastB[d.b[i]] = int32(i)
	}
}

// forget only resets the entries that count has changed, so that small ranges are fast.
func (d *differ) forget(a0, a1, b0, b1 int) {
	for i := a0; i < a1; i++ {
		d.seenA[d.a[i]] = 0
	}
	for i := b0; i < b1; i++ {
		d.seenB[d.b[i]] = 0
	}
}

// anchors returns lines that occur exactly once in both texts of the current range. It
// returns the longest sequence that has the same order in both.
func (d *differ) anchors(a0, a1 int) []match {
	var unique []match
	for i := a0; i < a1; i++ {
		id := d.a[i]
		if d.seenA[id] == 1 && d.seenB[id] == 1 {
			unique = append(unique, match{i, int(d.lastB[id])})
		}
	}
	return longestRising(unique)
}

// longestRising returns the longest subsequence in which y increases. x is already
// sorted.
func longestRising(ms []match) []match {
	tails := make([]int, 0, len(ms)) // tails[k] is the index of the last element of the best sequence with length k+1
	before := make([]int, len(ms))
	for i, m := range ms {
		k := sort.Search(len(tails), func(k int) bool { return ms[tails[k]].y >= m.y })
		before[i] = -1
		if k > 0 {
			before[i] = tails[k-1]
		}
		if k == len(tails) {
			tails = append(tails, i)
		} else {
			tails[k] = i
		}
	}
	out := make([]match, len(tails))
	if len(tails) > 0 {
		for i, k := tails[len(tails)-1], len(tails)-1; k >= 0; i, k = before[i], k-1 {
			out[k] = ms[i]
		}
	}
	return out
}

// listSharedLines returns the lines of a range that also occur in the other text. Other lines
// can't match, so skipping them saves time without changing the result.
func (d *differ) listSharedLines(from, to int, lines []rune, other []int32) []int {
	var out []int
	for i := from; i < to; i++ {
		if other[lines[i]] > 0 {
			out = append(out, i)
		}
	}
	return out
}

// fill compares a range without anchors and adds its edits. from and to are the corners
// of the range.
func (d *differ) fill(left, right []int, from, to match) {
	matches := d.matches(left, right)
	at := from
	for _, m := range matches {
		d.emit(at.x, m.x, at.y, m.y)
		at = match{m.x + 1, m.y + 1}
	}
	d.emit(at.x, to.x, at.y, to.y)
}

// matches compares two ranges with the library. The library may give up on a part of
// the text, so matches compares that part again as long as this finds more.
func (d *differ) matches(left, right []int) []match {
	var out []match
	type stretch struct{ l0, l1, r0, r1 int }
	todo := []stretch{{0, len(left), 0, len(right)}}
	pick := func(ids []rune, at []int) []rune {
		out := make([]rune, len(at))
		for i, n := range at {
			out[i] = ids[n]
		}
		return out
	}
	la := pick(d.a, left)
	rb := pick(d.b, right)
	for len(todo) > 0 {
		s := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if s.l0 == s.l1 || s.r0 == s.r1 {
			continue
		}
		x := s.l0
		y := s.r0
		equal := func(n int) {
			for ; n > 0; n, x, y = n-1, x+1, y+1 {
				out = append(out, match{left[x], right[y]})
			}
		}
		var gaps []stretch
		for _, g := range lcs.DiffRunes(la[s.l0:s.l1], rb[s.r0:s.r1]) {
			equal(s.l0 + g.Start - x)
			x = s.l0 + g.End
			y = s.r0 + g.ReplEnd
			gaps = append(gaps, stretch{s.l0 + g.Start, x, s.r0 + g.ReplStart, y})
		}
		equal(s.l1 - x)
		if len(gaps) != 1 || gaps[0] != s {
			todo = append(todo, gaps...)
		}
	}
	slices.SortFunc(out, func(m, n match) int { return m.x - n.x })
	return out
}

// emit adds an edit. It merges the edit with the previous one if they are adjacent.
func (d *differ) emit(a0, a1, b0, b1 int) {
	if a0 == a1 && b0 == b1 {
		return
	}
	n := len(d.edits)
	if n > 0 && d.edits[n-1].A1 == a0 && d.edits[n-1].B1 == b0 {
		d.edits[n-1].A1 = a1
		d.edits[n-1].B1 = b1
		return
	}
	d.edits = append(d.edits, Edit{a0, a1, b0, b1})
}

// alignBlocks moves added or removed blocks that fit in several places to the most readable
// one: "- name: c / port: 80" instead of "port: 80 / - name: c".
func (d *differ) alignBlocks(a, b []string) {
	for i := range d.edits {
		e := &d.edits[i]
		low := Edit{}
		high := Edit{A0: len(a), B0: len(b)}
		if i > 0 {
			low = d.edits[i-1]
		}
		if i+1 < len(d.edits) {
			high = d.edits[i+1]
		}
		// At least one line must remain between two edits. Otherwise they would become
		// one edit.
		room := min(e.A0-low.A1, e.B0-low.B1)
		after := min(high.A0-e.A1, high.B0-e.B1)
		if i > 0 {
			room--
		}
		if i+1 < len(d.edits) {
			after--
		}
		shift := 0
		switch {
		case e.A0 == e.A1:
			shift = bestShift(b, e.B0, e.B1, room, after)
		case e.B0 == e.B1:
			shift = bestShift(a, e.A0, e.A1, room, after)
		}
		*e = Edit{e.A0 + shift, e.A1 + shift, e.B0 + shift, e.B1 + shift}
	}
}

// bestShift checks all possible positions of the block lines[from:to]. It prefers the
// position whose first line has the least indentation, and the last one of equal
// positions.
func bestShift(lines []string, from, to, room, after int) int {
	up := 0
	for up < room && lines[from-up-1] == lines[to-up-1] {
		up++
	}
	down := 0
	for down < after && lines[from+down] == lines[to+down] {
		down++
	}
	best := 0
	least := math.MaxInt
	for shift := -up; shift <= down; shift++ {
		n := indentation(lines[from+shift])
		if n <= least {
			best = shift
			least = n
		}
	}
	return best
}

func indentation(line string) int {
	rest := strings.TrimLeft(line, " ")
	if rest == "" {
		return math.MaxInt // a block should not begin with a blank line
	}
	return len(line) - len(rest)
}
