package errorline

import (
	"regexp"
	"slices"
)

const (
	// maxShownFrames limits the frames beside a message.
	maxShownFrames = 2
	// noFrame marks a line outside of all stacks.
	noFrame = -1
	// filler marks a line of a stack that names no place.
	filler = -2
)

var (
	// frameAboveSource matches a frame whose next line may quote its source code.
	frameAboveSource = regexp.MustCompile(`^\s+File ".*", line \d+`)
	// frameBelowFunction matches a frame whose function is in the line before it.
	frameBelowFunction = regexp.MustCompile(`^\t\S+\.go:\d+`)
	functionCall       = regexp.MustCompile(`^\S+\(.*\)$|^created by `)
	stackFiller        = regexp.MustCompile(`^goroutine \d+ |^\s*[~^]+$|^\s+\.\.\. \d+ |^(?i:\W*(native )?stack ?trace\W*$)`)
)

// findFrames returns a value for each cleaned line: the index of the line with the place of its frame, noFrame or filler.
func findFrames(lines []string) []int {
	frames := make([]int, len(lines))
	for i, line := range lines {
		switch {
		case stackFiller.MatchString(line):
			frames[i] = filler
		case frame.MatchString(line), frameAboveSource.MatchString(line):
			frames[i] = i
		case i > 0 && isIndented(line) && frameAboveSource.MatchString(lines[i-1]):
			frames[i] = i - 1
		case i+1 < len(lines) && functionCall.MatchString(line) && frameBelowFunction.MatchString(lines[i+1]):
			frames[i] = i + 1
		default:
			frames[i] = noFrame
		}
	}
	return frames
}

// listNearestFrames prefers a stack that starts right below the message. The one above it belongs to another error then.
func listNearestFrames(frames, message []int) (nearest []int) {
	order := sortByDistance(len(frames), message)
	next := message[len(message)-1] + 1
	if next < len(frames) && frames[next] != noFrame {
		order = slices.DeleteFunc(order, func(i int) bool { return i < next })
	}
	for _, i := range order {
		if frames[i] == i && len(nearest) < maxShownFrames {
			nearest = append(nearest, i)
		}
	}
	return nearest
}
