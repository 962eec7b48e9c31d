package bundle

import (
	"errors"
	"io/fs"
	"strings"
)

// LinkOut is the message for a link out of the package.
const LinkOut = "is a link that points outside the package"

// LeadsOut reports whether an error is from an [os.Root] that refused to follow a link out of
// its directory. Package os doesn't export this error, so LeadsOut compares its text. A test
// checks that the text is still the same.
func LeadsOut(err error) bool {
	var at *fs.PathError
	return errors.As(err, &at) && at.Err != nil && at.Err.Error() == "path escapes from parent"
}

// linkError is the error for a link out of the package. Its message names the link.
type linkError struct{ at *fs.PathError }

func (e *linkError) Error() string { return e.at.Path + ": " + LinkOut }

func (e *linkError) Unwrap() error { return e.at }

// NameLink converts an error for which LeadsOut is true to "FILE: is a link that leads out of
// the package". It returns other errors unchanged.
func NameLink(err error) error {
	var at *fs.PathError
	if LeadsOut(err) && errors.As(err, &at) {
		return &linkError{at}
	}
	return err
}

// leadsOut adds a finding for a link out of the package. The link is the file itself or a
// directory above it. Each link is reported once.
func (r *bundleReader) leadsOut(name string) {
	link := name
	for end := range name {
		if name[end] != '/' {
			continue
		}
		_, err := fs.Stat(r.fsys, name[:end])
		if LeadsOut(err) {
			link = name[:end]
			break
		}
	}
	if !r.hasFinding(link) {
		r.add(Error, link, LinkOut)
	}
}

// hasFinding reports whether there is already a finding for a file, or for a directory above it.
func (r *bundleReader) hasFinding(name string) bool {
	for _, f := range r.findings {
		if f.File == name || strings.HasPrefix(name, f.File+"/") {
			return true
		}
	}
	return false
}
