// Package recording keeps the last runs of hooks, and runs them again on another machine.
//
//	hook.Request, hook.Result ─ Run.Record ─► report.RecordedRun ─► Store ─ MaskAgain
//	Run ─ DescribeValues, DescribeWrites ─► report.Act
//	Present of Deckhouse ─ Replayer.ComposeRun ─► report.RecordedRun
//	report.RecordedRun, edited hook ─ Replayer.Replay ─► report.Replay
//
// Stand-ins of the same type replace the known secrets before a record is stored, and further ones when it is read.
// A replay changes nothing in a cluster. WithStandIns gives the same stand-ins to a run under a debugger.
// On request, a replay takes the real values for stand-ins from the Present.
package recording
