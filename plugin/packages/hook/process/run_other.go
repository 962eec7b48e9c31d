//go:build !linux && !darwin

package process

import "context"

// Run returns [ErrUnsupported]. Without process groups, Run couldn't end the processes that a
// hook starts.
func Run(context.Context, Command) (Result, error) { return Result{}, ErrUnsupported }

// Supervise returns [ErrUnsupported].
func Supervise(context.Context, string, []string, []string) (int, error) { return 0, ErrUnsupported }
