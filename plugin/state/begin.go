package state

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// PlannedRecord is a record that a run has planned with. Labels replace those of the record.
type PlannedRecord struct {
	Record *Record
	Labels Labels
}

// Begin locks a record and reads it again. Call it only for a run that has something to
// write, since it writes the Lease. If the holder of the lock is alive, the error is a
// *LockedError. If it is dead, Begin waits until its Lease expires. operation names the command
// for other users.
func (s *Store) Begin(ctx context.Context, at Address, operation string) (*Session, error) {
	l, err := s.newLease(s.Client, at, operation)
	if err != nil {
		return nil, err
	}
	if err := s.acquire(ctx, l, s.awaitHolder); err != nil {
		return nil, err
	}
	session, err := s.openSession(ctx, l, operation, nil)
	if err != nil {
		_ = releaseAll(ctx, []*lease{l}) // err is the more important error
	}
	return session, err
}

// BeginRun is like Begin for all records of a run that stores revisions. It also starts to read their histories.
// The records must be sorted by the names of their manifests. After an error, it holds none of their locks.
func (s *Store) BeginRun(ctx context.Context, planned []PlannedRecord, operation string) (sessions []*Session, err error) {
	all := make([]*lease, len(planned))
	names := make([]string, len(planned))
	for i, p := range planned {
		all[i], err = s.newLease(p.Labels.wrap(s.Client, p.Record.Labels), p.Record.Address(), operation)
		if err != nil {
			return nil, err
		}
		all[i].isForFirstRecord = !p.Record.Exists && p.Record.Qualifier != "" && len(p.Record.Neighbours()) == 0
		names[i] = all[i].manifest
		if i >= maxRenewedLeases {
			all[i].leader = all[0]
		}
	}
	s.Expect(names...)
	defer func() {
		if err != nil {
			_ = releaseAll(ctx, all) // err is the more important error
		}
	}()
	if err := s.acquireAll(ctx, all); err != nil {
		return nil, err
	}
	sessions = make([]*Session, len(all))
	err = cluster.ForEach(all, func(i int, l *lease) (err error) {
		needed := []string{HistoryName(l.manifest)}
		if planned[i].Record.Exists {
			needed = append(needed, BodiesName(l.manifest))
		}
		sessions[i], err = s.openSession(ctx, l, operation, needed)
		return err
	})
	if err != nil {
		return nil, err
	}
	return sessions, nil
}

// openSession reads a locked record, and some Secrets in the same round trip.
func (s *Store) openSession(ctx context.Context, l *lease, operation string, neededSecrets []string) (*Session, error) {
	locked := s.At(s.RecordNamespace)
	locked.Client = readSecretsEarly(ctx, l.client, s.RecordNamespace, neededSecrets)
	session := &Session{
		store:       locked,
		lease:       l,
		operation:   operation,
		bodies:      map[object.Ref]Entry{},
		found:       map[Key]bool{},
		isCancelled: func() bool { return ctx.Err() != nil },
	}
	if err := session.load(ctx, l.address, l.hasCreatedNamespace); err != nil {
		return nil, err
	}
	return session, nil
}
