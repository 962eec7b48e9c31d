package errorline

import (
	"slices"
	"strings"
)

// These count the ordinary entries after an error. They show that the program has continued its work.
const (
	// minWorkAfterFailure and minWorkAfterFatal let a weaker error win.
	minWorkAfterFailure = 2
	minWorkAfterFatal   = 10
	// An error with more work after it didn't end the program.
	maxWorkAfterComplaint = 5
	maxWorkAfterFailure   = 20
	maxWorkAfterFatal     = 50
)

// Find returns the index of the line that names the error, or else of the last message. hasEnded says that the program
// has ended, so an error that it has outlived doesn't count. The result is -1 if all lines are blank.
func Find(lines []string, hasEnded bool) int {
	entries := dropFarewells(dropExitReport(splitEntries(lines)))
	if len(entries) == 0 {
		return findLastText(lines)
	}
	if hasEnded {
		raiseLastWords(entries)
	}
	var best candidate
	for _, e := range entries {
		best = best.update(lowerHarmless(e))
	}
	if best.severity == ordinary || (hasEnded && best.isOutlived()) {
		return entries[len(entries)-1].index
	}
	return best.index
}

// IsClear reports whether the line that Find has chosen states an error, and says more than that the program gives up.
func IsClear(lines []string, index int) bool {
	entries := dropFarewells(dropExitReport(splitEntries(lines)))
	if len(entries) == 0 {
		return false
	}
	raiseLastWords(entries)
	return slices.ContainsFunc(entries, func(e entry) bool {
		return e.index == index && lowerHarmless(e).severity >= complaint && (e.hasStack || !surrender.MatchString(e.text))
	})
}

func findLastText(lines []string) int {
	for i, line := range slices.Backward(lines) {
		if strings.TrimSpace(line) != "" {
			return i
		}
	}
	return -1
}

// dropExitReport drops a last line such as "exit status 1". A launcher prints it after the program's last words.
func dropExitReport(entries []entry) []entry {
	last := len(entries) - 1
	if last > 0 && entries[last].severity == ordinary && aftermath.MatchString(entries[last].text) {
		return entries[:last]
	}
	return entries
}

// raiseLastWords marks a last line that bypasses the logger. A program prints such a line when it gives up.
func raiseLastWords(entries []entry) {
	last := len(entries) - 1
	if last == 0 || shutdown.MatchString(entries[last].text) {
		return
	}
	_, hasLevel := readLevel(entries[last].text)
	_, usesLogger := readLevel(entries[last-1].text)
	if usesLogger && !hasLevel {
		entries[last].severity = max(entries[last].severity, complaint)
	}
}

// lowerHarmless lowers an error that the program tolerates, or that only follows from another one.
func lowerHarmless(e entry) entry {
	isMinor := e.severity < fatal && (tolerated.MatchString(e.text) || aftermath.MatchString(e.text))
	if e.severity > ordinary && !e.hasStack && isFarewell(e.text) { // that of an earlier attempt
		e.severity = ordinary
	}
	if isMinor || repetition.MatchString(e.text) {
		e.severity = min(e.severity, harmless)
	}
	return e
}

// candidate is the best error so far.
type candidate struct {
	entry
	// work counts the ordinary entries after it, without those of a shutdown.
	work int
}

// update returns the candidate after the next entry.
func (c candidate) update(next entry) candidate {
	switch {
	case next.severity > ordinary && c.yieldsTo(next):
		return candidate{entry: next}
	case next.severity == ordinary && !shutdown.MatchString(next.text):
		c.work++
	}
	return c
}

func (c candidate) yieldsTo(next entry) bool {
	switch {
	case c.severity == complaint && c.work == 0 && !next.hasStack && conclusion.MatchString(next.text):
		return false
	case next.severity >= c.severity:
		return true
	case next.severity == harmless:
		return c.isOutlived()
	case next.hasStack:
		return true
	case c.severity == fatal:
		return c.work >= minWorkAfterFatal
	}
	return c.work >= minWorkAfterFailure
}

func (c candidate) isOutlived() bool {
	switch c.severity {
	case fatal:
		return c.work > maxWorkAfterFatal
	case failure:
		return c.work > maxWorkAfterFailure
	default:
		return c.work > maxWorkAfterComplaint
	}
}
