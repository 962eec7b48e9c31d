package main

import (
	"fmt"
	"strconv"
	"strings"
)

// style is the appearance of a text. The zero value is the default of the terminal.
type style struct {
	bold, reverse bool
	// color is the number of a terminal colour plus one, from 1 to 16; 0 is the default.
	color int
}

// span is a part of a line with one style.
type span struct {
	style style
	text  string
}

// with applies the codes of an SGR sequence.
func (s style) with(codes string) (style, error) {
	for _, text := range strings.Split(codes, ";") {
		if text == "" {
			text = "0"
		}
		code, err := strconv.Atoi(text)
		if err != nil {
			return s, err
		}
		switch {
		case code == 0:
			s = style{}
		case code == 1:
			s.bold = true
		case code == 22:
			s.bold = false
		case code == 7:
			s.reverse = true
		case code == 27:
			s.reverse = false
		case code == 39:
			s.color = 0
		case 30 <= code && code <= 37:
			s.color = code - 30 + 1
		case 90 <= code && code <= 97:
			s.color = code - 90 + 9
		default:
			return s, fmt.Errorf("unknown code %d", code)
		}
	}
	return s, nil
}
