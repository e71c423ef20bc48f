package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"
)

// KernelError is a kind of message of a guest's kernel.
type KernelError string

// Kinds of KernelError.
const (
	KernelBug   KernelError = "a bug"
	Ext4Error   KernelError = "an error of ext4"
	XFSError    KernelError = "an error of xfs"
	LostWrite   KernelError = "a lost write"
	HungTask    KernelError = "a hung task"
	DeviceError KernelError = "an I/O error"
)

// A line is of the first kind that matches.
var kernelErrors = []struct {
	kind    KernelError
	pattern *regexp.Regexp
}{
	{KernelBug, regexp.MustCompile(`kernel BUG at|BUG: (kernel NULL|unable to handle)|Oops: `)},
	{Ext4Error, regexp.MustCompile(`(EXT4-fs|JBD2).*(error|Error|failed|read-only)|Aborting journal`)},
	{XFSError, regexp.MustCompile(`XFS .*(?i:error|corrupt|shut)|writeback error on inode`)},
	{LostWrite, regexp.MustCompile(`lost a?sync page write|Buffer I/O error on device`)},
	{HungTask, regexp.MustCompile(`blocked for more than \d+ seconds`)},
	{DeviceError, regexp.MustCompile(`error, dev |I/O error`)},
}

// KernelLogs follows the guests' consoles, which get the kernels' errors and outlive a power loss.
type KernelLogs struct {
	lab *Lab
	// checked counts the bytes of each console that are done with.
	checked map[string]int
}

// KernelLogs returns what the kernels log from now on.
func (l *Lab) KernelLogs() *KernelLogs {
	logs := &KernelLogs{lab: l, checked: map[string]int{}}
	for _, node := range l.Nodes() {
		if info, err := os.Stat(l.Console(node.Name)); err == nil {
			logs.checked[node.Name] = int(info.Size())
		}
	}
	return logs
}

// Check returns the first error since the last call that is not of the kinds that a fault explains.
func (k *KernelLogs) Check(explained ...KernelError) error {
	for node, from := range k.checked {
		console, err := os.ReadFile(k.lab.Console(node))
		if err != nil {
			return err
		}
		end := bytes.LastIndexByte(console, '\n') + 1
		k.checked[node] = end
		for line := range bytes.Lines(console[min(from, end):end]) {
			if kind := kernelErrorOf(line); kind != "" && !slices.Contains(explained, kind) {
				return fmt.Errorf("the kernel of %s has logged %s that no fault explains: %s", node, kind, bytes.TrimSpace(line))
			}
		}
	}
	return nil
}

func kernelErrorOf(line []byte) KernelError {
	for _, e := range kernelErrors {
		if e.pattern.Match(line) {
			return e.kind
		}
	}
	return ""
}

// SaveKernelLogs writes NODE-dmesg.log for each guest: the console of all its boots and, if it answers,
// its whole log with the stacks of blocked tasks, and its device-mapper tables.
func (l *Lab) SaveKernelLogs(ctx context.Context) (failed error) {
	const script = "echo w >/proc/sysrq-trigger; date; cat /proc/uptime; dmesg; dmsetup info -c; dmsetup table; dmsetup status --noflush"
	for _, node := range l.Nodes() {
		console, unread := os.ReadFile(l.Console(node.Name))
		guest, err := l.Guest(node.Name)
		if err != nil {
			return err
		}
		asking, cancel := context.WithTimeout(ctx, 15*time.Second)
		now, err := guest.Output(asking, "sh", "-c", script)
		if cancel(); err != nil {
			now += err.Error()
		}
		failed = errors.Join(failed, unread, os.WriteFile(filepath.Join(l.LogDir(), node.Name+"-dmesg.log"), fmt.Appendf(console, "\n--- this boot\n%s\n", now), 0o644))
	}
	return failed
}
