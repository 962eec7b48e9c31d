// Package process runs a program and waits for it, together with all processes that it starts.
//
// # Data flow
//
//	Command ──Run──► new process group ──► Result (captured output, exit)
//	          SIGTERM to the group when the context ends or the time limit is reached,
//	          SIGKILL after a grace period
//
// # What always holds
//
//   - The program leads its own process group, and the group ends with the program. Run kills
//     background processes of the group when the program exits, is cancelled or reaches its
//     time limit. Only a process that leaves the group (setsid) survives. On Linux, EndStrays
//     kills such processes later.
//   - Run waits only for its own children, so other code of this program can start processes
//     too. Orphans become children of process 1, which can reap them with Supervise.
//   - Programs of one owner share a memory limit. If they exceed it, the largest process group
//     is killed. That works only on Linux. It takes up to 20 ms if the system has few
//     processes.
//   - A program with endless output doesn't block. Output over the limit is counted and
//     dropped. If a pipe is still open after the group has ended, Run reads its buffered output
//     and closes it.
//   - If this program is killed on Linux, the kernel kills the leader of the group too. The
//     next start of this program ends the other processes with EndStrays.
//   - Standard input is empty, unless the command has a Console. Run restores the mode of its terminal.
//   - The environment is exactly Command.Env.
//   - Run leaves no goroutines behind.
package process
