package packages

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
)

// devRemovalTimeout limits the removal of the test instance.
const devRemovalTimeout = 2 * time.Minute

// remove uninstalls the instance, and names the PVCs that stay.
func (s *devSession) remove(ctx context.Context) error {
	if s.keep {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, devRemovalTimeout)
	defer cancel()
	if err := objects.CheckFree(ctx, s.cluster, s.instance.Namespace, s.instance.Name); err != nil {
		return fmt.Errorf("the instance %s stays, because a controller may run it now: %w", s.instance, err)
	}
	s.claims.NoteStatefulSets(ctx)
	if err := s.uninstall(ctx); err != nil {
		return fmt.Errorf("remove the instance %s: %w", s.instance, err)
	}
	if len(s.copies) > 0 { // otherwise nothing was installed or removed
		s.printRemainingClaims(ctx)
	}
	return nil
}

// uninstall prints the timeline meanwhile, because delete hooks can fail.
func (s *devSession) uninstall(ctx context.Context) error {
	stop := s.followTimeline(ctx)
	defer stop()
	return s.guest.Uninstall(ctx, s.instance.Namespace, s.instance.Name)
}

func (s *devSession) printRemainingClaims(ctx context.Context) {
	names, err := s.claims.ListRemaining(ctx)
	if err != nil {
		s.env.Note("note: not checked whether PVCs stay: %v", err)
	}
	if len(names) == 0 {
		return
	}
	secrets, err := s.claims.ListKeptSecrets(ctx)
	if err != nil {
		s.env.Note("note: not checked whether Secrets stay: %v", err)
	}
	text := "These PVCs stay in namespace " + s.instance.Namespace + ": " + strings.Join(names, ", ") + ".\n"
	if len(secrets) > 0 {
		text += "These Secrets stay with them: " + strings.Join(secrets, ", ") + ".\n"
	}
	command := slices.Concat([]string{"delete"}, withPrefix("pvc/", names), withPrefix("secret/", secrets), []string{"-n", s.instance.Namespace})
	s.env.Note("%sThe next start uses their data. To delete it:\n  %s", text, s.env.Commands().Kubectl(command...))
}

func withPrefix(prefix string, names []string) (all []string) {
	for _, name := range names {
		all = append(all, prefix+name)
	}
	return all
}
