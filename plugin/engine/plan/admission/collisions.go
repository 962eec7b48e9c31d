package admission

import (
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// collisionWords matches the refusals of a value that another object has. It must match no other rule about hosts,
// since that rule would also refuse the restoration of the current holder.
var collisionWords = regexp.MustCompile(`(?i)already|conflict|duplicate|unique|in use|used by|taken|claimed|colli[ds]|overlap|only once|twice`)

// IsCollisionWith reports whether the server refuses the object because another one has a value.
func (r Refusal) IsCollisionWith(holder object.Ref) bool {
	if !apierror.IsDenial(r.Err) {
		return false
	}
	if r.isInvalid() {
		isOtherFault := func(c metav1.StatusCause) bool { return !strings.Contains(c.Message, "already allocated") }
		causes := apierror.Causes(r.Err)
		return len(causes) > 0 && !slices.ContainsFunc(causes, isOtherFault)
	}
	text := apierror.Message(r.Err)
	// A name alone may be that of the namespace, or an ordinary word.
	namesHolder := slices.Contains(qualifiedWord.FindAllString(text, -1), holder.Namespace+"/"+holder.Name)
	return namesHolder || collisionWords.MatchString(text)
}

// qualifiedWord matches a word with its slashes, such as shop/web.
var qualifiedWord = regexp.MustCompile(`\w[\w./-]*\w`)
