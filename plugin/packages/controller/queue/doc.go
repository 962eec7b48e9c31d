// Package queue runs the tasks of each application one after the other and retries them
// until they succeed.
//
// # Flow
//
//	Set.Add(queue, Task) ──► FIFO of that name ──► one worker ──► Task.Do
//	                              ▲                                 │ error
//	                              └── stays first, after 15 s, 30 s, … 2 h
//
// Each queue belongs to one instance. Its main queue is NAMESPACE.INSTANCE. The queues of
// its hooks are below it, such as NAMESPACE.INSTANCE/QUEUE/sync. Queues are
// independent: a failing task blocks only its own queue.
//
// # Invariants
//
//   - A queue runs one task at a time, in the order in which they were added. The first
//     task is retried until it succeeds. The next task starts with the shortest delay
//     again.
//   - A task is dropped when its operation ends (Task.Context), even while it waits for a
//     retry. A running task is canceled through its context and dropped when it returns.
//   - Each added task ends exactly once (Task.Done): with nil, or with the reason why it
//     was dropped. Done is called without locks, so it may add and drop tasks.
//   - At most 16 running tasks of all queues are younger than three seconds. Others wait.
//   - An empty queue has no goroutine and needs little memory. The clock is injected.
//   - A panic counts as a failure of the task. The panic value is never printed.
//   - Dump prints error texts unchanged. The code that creates a task must remove secrets
//     from its errors.
package queue
