package process

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
)

// memoryOf returns the memory of each process group in bytes. It first adds up the resident
// memory, which counts shared memory several times. Only if the sum of all groups exceeds the
// limit, it counts shared memory once.
func memoryOf(groups map[int]bool, limit int64) map[int]int64 {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil // /proc existed when the program started
	}
	resident := map[int]int64{}
	members := map[string]int{}
	var total int64
	for _, entry := range entries {
		name := entry.Name()
		if name[0] >= '1' && name[0] <= '9' {
			group, size := statOf(name)
			if groups[group] {
				resident[group] += size
				total += size
				members[name] = group
			}
		}
	}
	if total <= limit {
		return resident
	}
	proportional := map[int]int64{}
	for pid, group := range members {
		size, ok := proportionalOf(pid)
		if !ok {
			return resident
		}
		proportional[group] += size
	}
	return proportional
}

// Indexes of fields in /proc/PID/stat, counted from 0 after the name; see proc_pid_stat(5).
const (
	statGroup    = 2
	statResident = 21
)

// statOf returns the process group and the resident memory of a process in bytes. It returns
// zeros if the process has ended.
func statOf(pid string) (group int, resident int64) {
	data, err := os.ReadFile(filepath.Join("/proc", pid, "stat"))
	if err != nil {
		return 0, 0
	}
	// The name is in parentheses and can contain any character.
	fields := bytes.Fields(data[bytes.LastIndexByte(data, ')')+1:])
	if len(fields) <= statResident {
		return 0, 0
	}
	group, _ = strconv.Atoi(string(fields[statGroup]))
	pages, _ := strconv.ParseInt(string(fields[statResident]), 10, 64)
	return group, pages * int64(os.Getpagesize())
}

// proportionalOf returns the memory of a process in bytes, with only its share of shared
// memory. ok is false if the kernel doesn't report it. A process that has ended uses no memory.
func proportionalOf(pid string) (size int64, ok bool) {
	data, err := os.ReadFile(filepath.Join("/proc", pid, "smaps_rollup"))
	if err != nil {
		_, statErr := os.Stat(filepath.Join("/proc", pid))
		return 0, statErr != nil
	}
	for line := range bytes.Lines(data) {
		if rest, found := bytes.CutPrefix(line, []byte("Pss:")); found {
			kib, err := strconv.ParseInt(string(bytes.TrimSpace(bytes.TrimSuffix(bytes.TrimSpace(rest), []byte("kB")))), 10, 64)
			return kib << 10, err == nil
		}
	}
	return 0, false
}
