package plan

import (
	"cmp"
)

// Actor names the owner of the rights with which a plan is made. Its zero value is the reader of the plan.
type Actor string

// Controller is the Actor for applications.
const Controller Actor = "the controller"

// DescribeDenial returns a text such as "you may not list Pods".
func (a Actor) DescribeDenial(request string) string {
	return cmp.Or(string(a), "you") + " may not " + request
}
