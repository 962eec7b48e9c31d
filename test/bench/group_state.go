package main

import "fmt"

// recorded is a tazuna.yaml with one large manifest. All commands for records are measured with it.
type recorded struct {
	w *testbed
	t *table
	n int
	// name is the name of the manifest and of its namespace.
	name string
	// dir is the directory of the tazuna.yaml.
	dir string
}

// stateCommands measures every command that reads or writes records.
func (w *testbed) stateCommands(t *table, n int) error {
	return t.addMedians(func(t *table, round int) error {
		return (&recorded{w: w, t: t, n: n, name: fmt.Sprintf("state-%d-%d", n, round)}).play()
	})
}

func (s *recorded) play() error {
	var err error
	if s.dir, err = s.w.tazunaYAML(s.name, s.n, 1); err != nil {
		return err
	}
	if err := s.w.all(kubectl("create", "namespace", s.name), tazuna("apply", "-y", "--wait=false", "--summary").in(s.dir)); err != nil {
		return err
	}
	return steps(s.looks, s.drifts, s.lost, s.forgets, s.destroys, s.adopts)
}

// measure returns a row for a command of this plugin.
func (s *recorded) measure(work string, args ...string) (*row, error) {
	got, err := s.w.counted(tazuna(args...).in(s.dir))
	if err != nil {
		return nil, err
	}
	return newRow(fmt.Sprintf("%s, %d recorded", work, s.n), got), nil
}

// parts returns the maximum number of ConfigMaps and of Secrets in the record.
func (s *recorded) parts() int { return 2 + s.n/2000 }

// finish adds a row, with budgets for 10,000 objects. With fewer objects, most of the time is the
// start of the program.
func (s *recorded) finish(r *row, seconds, mebibyte float64) {
	if s.n == 10000 {
		r.seconds(seconds)
		r.memory(s.w.startMebibytes, mebibyte)
	}
	s.t.add(r)
}

// look is a read-only command.
type look struct {
	work string
	args []string
	// requests is the budget without those for the parts of the record.
	requests          int
	seconds, mebibyte float64
}

func (s *recorded) run(looks []look) error {
	for _, l := range looks {
		r, err := s.measure(l.work, l.args...)
		if err != nil {
			return err
		}
		r.requests(l.requests + s.parts())
		r.noWrites()
		s.finish(r, l.seconds, l.mebibyte)
	}
	return nil
}

// looks measures commands on unchanged objects. Those that read objects send one list for each
// kind, and read only metadata if that is enough.
func (s *recorded) looks() error {
	live := kinds + s.n/500 + 8
	one := fmt.Sprintf("ConfigMap/o-%05d", 6)
	return s.run([]look{
		{"first plan", []string{"plan", "--summary"}, live, 4, 335},
		{"plan", []string{"plan", "--summary"}, live, 4, 335},
		{"apply unchanged", []string{"apply", "--summary"}, live, 4, 335},
		{"state sync unchanged", []string{"state", "sync", "--summary"}, live, 4, 335},
		{"status", []string{"status"}, live + 1, 2, 335}, // only events show a preempted Pod
		{"state list", []string{"state", "list"}, 4, 1, 135},
		{"state diff", []string{"state", "diff"}, 4, 2.5, 335},
		{"state drift", []string{"state", "drift"}, live, 1.5, 135},
		{"state show of one", []string{"state", "show", s.name, one}, 4, 1, 135},
		{"state migrate, nothing to do", []string{"state", "migrate", s.name, "-y"}, 4, 1, 135},
		{"state unlock, no lock", []string{"state", "unlock", s.name, "-y"}, 4, 0.5, 35},
	})
}

// drifts changes 1 % of the objects with another manager, and measures how they are found and
// restored.
func (s *recorded) drifts() error {
	file, err := s.w.onlyChanged(s.name, s.n, 3)
	if err != nil {
		return err
	}
	if err := s.w.all(kubectl("apply", "--server-side", "--force-conflicts", "--field-manager=other-user", "-f", file)); err != nil {
		return err
	}
	touched := (s.n + 99) / 100
	live := 2*(kinds+s.n/500) + 16
	if err := s.run([]look{
		{"state drift of 1 %", []string{"state", "drift"}, live + touched, 2.5, 335},
		{"plan with drift of 1 %", []string{"plan", "--summary"}, live + touched, 5, 335},
	}); err != nil {
		return err
	}
	r, err := s.measure("state sync of drift of 1 %", "state", "sync", "-y", "--wait=false", "--summary")
	if err != nil {
		return err
	}
	r.requests(live + 2*touched + 2*s.parts() + 8 + revisionRequests)
	s.finish(r, 10, 335)
	return nil
}

// lost deletes the record and measures how it is rebuilt from the objects.
func (s *recorded) lost() error {
	args := []string{"-n", "tazuna", "delete", "--ignore-not-found"}
	for _, name := range []string{"configmap/tazuna-state-", "secret/tazuna-record-"} {
		args = append(args, name+s.name)
		for part := range s.parts() {
			args = append(args, fmt.Sprintf("%s%s.%d", name, s.name, part+1))
		}
	}
	if err := s.w.all(kubectl(args...)); err != nil {
		return err
	}
	r, err := s.measure("state rebuild of a lost record", "state", "rebuild", s.name, "-y")
	if err != nil {
		return err
	}
	// This searches all kinds of the server.
	r.requests(120 + s.n/500 + 2*s.parts())
	s.finish(r, 6, 335)
	if r, err = s.measure("apply that completes the record", "apply", "-y", "--wait=false", "--summary"); err != nil {
		return err
	}
	r.requests(2*(kinds+s.n/500) + 16 + 3*s.parts() + revisionRequests)
	s.finish(r, 10, 535)
	return nil
}

// forgets removes all objects from the record and applies them again.
func (s *recorded) forgets() error {
	r, err := s.measure("state forget --keep-objects", "state", "forget", s.name, "--keep-objects", "-y")
	if err != nil {
		return err
	}
	r.requests(s.n + 2*(kinds+s.n/500) + 2*s.parts() + 16 + forgetRequests)
	s.finish(r, 25, 335)
	if r, err = s.measure("apply of existing objects", "apply", "-y", "--wait=false", "--summary"); err != nil {
		return err
	}
	r.requests(s.n + 2*(kinds+s.n/500) + 16 + 3*s.parts() + revisionRequests) // each object gets the label
	s.finish(r, 10, 535)
	return nil
}

func (s *recorded) destroys() error {
	r, err := s.measure("destroy by tazuna.yaml", "destroy", "-y")
	if err != nil {
		return err
	}
	r.requestsOfDeletion(s.n + 2*(kinds+s.n/500) + 16 + 2*s.parts() + revisionRequests + linkLists + ownedLists)
	s.finish(r, 30, 335)
	return nil
}

// adopts takes over objects that kubectl has applied.
func (s *recorded) adopts() error {
	namespace := "adopted-" + s.name
	file, err := s.w.mixed(namespace, s.n, 1)
	if err != nil {
		return err
	}
	if err := s.w.all(kubectl("create", "namespace", namespace), kubectl("apply", "--server-side", "-f", file)); err != nil {
		return err
	}
	r, err := s.measure("state adopt --from kubectl", "state", "adopt", namespace, "--from", "kubectl", "-n", namespace, "-y", "--summary")
	if err != nil {
		return err
	}
	r.requests(3*s.n + 2*(kinds+s.n/500) + 120 + 3*s.parts() + revisionRequests)
	s.finish(r, 60, 535)
	return nil
}
