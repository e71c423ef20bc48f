package lvm_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm/lvmtest"
	"github.com/distort-io/distort/modules/api/identity"
)

// recording is a command of lvm with its answer, or an event between two.
type recording struct {
	Case string `json:"case"`
	// Args leave out --config, and have DRIVE for the drive's path.
	Args   []string `json:"args,omitempty"`
	Code   int      `json:"code,omitempty"`
	Stdout string   `json:"stdout,omitempty"`
	Stderr string   `json:"stderr,omitempty"`
	Event  string   `json:"event,omitempty"`
	Volume string   `json:"volume,omitempty"`
}

// recorder runs real programs.
type recorder struct {
	shell
	drive string
}

func (r recorder) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	read := c.Read
	c.Read = nil
	res, err := command.NewExec().Run(ctx, c)
	if code, _ := command.ExitCode(err); c.Name == "thin_delta" || c.Name == "dmsetup" && c.Args[0] == "message" {
		r.note(recording{Event: c.Name, Args: c.Args, Code: code, Stdout: strings.Join(strings.Fields(string(res.Stdout)), " ")})
	}
	if read != nil && err == nil {
		err = read(bytes.NewReader(res.Stdout))
	}
	if c.Name == "lvm" {
		at := slices.Index(c.Args, "--config")
		code, _ := command.ExitCode(err)
		r.note(recording{
			Args: replaced(slices.Concat(c.Args[:at], c.Args[at+2:]), r.drive, "DRIVE"), Code: code,
			Stdout: strings.Join(strings.Fields(string(res.Stdout)), " "), Stderr: strings.TrimSpace(string(res.Stderr)),
		})
	}
	return res, err
}

// recordedMapper is the real device mapper.
type recordedMapper struct {
	*devmapper.Host
	recorder recorder
}

// Deactivate also checks that no file leads to the number that the volume had.
func (m recordedMapper) Deactivate(ctx context.Context, group, volume string) error {
	if err := m.Host.Deactivate(ctx, group, volume); err != nil {
		m.recorder.note(recording{Event: "deactivate", Volume: volume, Code: 1})
		return err
	}
	m.recorder.note(recording{Event: "deactivate", Volume: volume})
	for _, path := range []string{"/dev/" + group + "/" + volume, "/dev/mapper/" + devmapper.Name(group, volume)} {
		if _, err := os.Stat(path); err == nil {
			m.recorder.Errorf("%s is left", path)
		}
	}
	return nil
}

func (r recorder) note(line recording) {
	_, name, isCase := strings.Cut(r.Name(), "/cases/")
	path := os.Getenv("DISTORT_RECORD")
	if !isCase || path == "" {
		return
	}
	line.Case = name
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err == nil {
		err = errors.Join(json.NewEncoder(f).Encode(line), f.Close())
	}
	if err != nil {
		r.Error(err)
	}
}

func replaced(args []string, from, to string) (out []string) {
	for _, arg := range args {
		out = append(out, strings.ReplaceAll(arg, from, to))
	}
	return out
}

// TestTheFakeAnswersAsLVMDid replays what TestOnTheRunningHost recorded of LVM 2.03.16 on Linux 6.12.
func TestTheFakeAnswersAsLVMDid(t *testing.T) {
	text, err := os.ReadFile("lvmtest/testdata/recordings.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	var drive *gpttest.Drive
	var fake *lvmtest.Host
	current, commands := "", map[string]bool{}
	for line := range strings.Lines(string(text)) {
		var r recording
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		if r.Case != current {
			current, drive = r.Case, gpttest.NewDrive(serial, driveSize)
			fake = lvmtest.NewHost(drive)
		}
		switch r.Event {
		case "reboot":
			fake.Reboot()
		case "deactivate":
			if err := fake.Deactivate(t.Context(), identity.VolumeGroup(serial), r.Volume); (err != nil) != (r.Code != 0) {
				t.Fatalf("%s: deactivate %s: %v, recorded is code %d", r.Case, r.Volume, err, r.Code)
			}
		case "write":
			fake.Write(r.Volume, "data")
		case "thin_delta", "dmsetup":
			commands[r.Event] = true
			res, err := drive.Runner().Run(t.Context(), command.New(r.Event, r.Args...))
			if code, _ := command.ExitCode(err); code != r.Code || !maps.Equal(ranges(t, r.Stdout), ranges(t, string(res.Stdout))) {
				t.Fatalf("%s: %s %q: %s, %v; recorded is %s with exit code %d", r.Case, r.Event, r.Args, res.Stdout, err, r.Stdout, r.Code)
			}
		case "open", "close":
			open := map[string]bool{}
			for _, v := range fake.Volumes() {
				open[v.Path] = v.Name == r.Volume
			}
			fake.SetOpen(open)
		default:
			commands[r.Args[0]] = true
			res, err := drive.Runner().Run(t.Context(), command.New("lvm", replaced(r.Args, "DRIVE", drive.Inventory().Path)...))
			if code, _ := command.ExitCode(err); code != r.Code {
				t.Fatalf("%s: %q: %v, recorded is exit code %d: %s", r.Case, r.Args, err, r.Code, r.Stderr)
			}
			if strings.HasPrefix(r.Stdout, "{") {
				if diff := cmp.Diff(essence(t, r.Stdout), essence(t, string(res.Stdout))); diff != "" {
					t.Fatalf("%s: %s (-recorded +fake):\n%s", r.Case, r.Args[0], diff)
				}
			}
		}
	}
	if len(commands) != 12 {
		t.Errorf("the recordings have %v, want the fake's twelve commands", commands)
	}
}

// ranges has the block size in the output of thin_delta, and the number of blocks of each kind.
func ranges(t *testing.T, text string) map[string]int {
	sums := map[string]int{}
	for _, match := range regexp.MustCompile(`<(\w+) [^>]*(?:length|data_block_size)="(\d+)"`).FindAllStringSubmatch(text, -1) {
		n, err := strconv.Atoi(match[2])
		if err != nil {
			t.Fatal(err)
		}
		sums[match[1]] += n
	}
	return sums
}

// essence is a report without what differs from run to run: its rows, and the owner of each extent.
func essence(t *testing.T, text string) (out []lvmtest.Row) {
	var doc struct {
		Reports []lvmtest.Report `json:"report"`
	}
	if err := json.Unmarshal([]byte(text), &doc); err != nil || len(doc.Reports) != 1 {
		t.Fatalf("report %s: %v", text, err)
	}
	r := doc.Reports[0]
	names, owners := map[string]string{"": "free"}, lvmtest.Row{}
	for _, row := range r["lv"] {
		if uuid, ok := row["lv_uuid"]; ok {
			names[uuid] = row["lv_name"]
		}
	}
	for _, row := range r["seg"] {
		if id := row["thin_id"]; id != "" {
			owners["thin "+id] = names[row["lv_uuid"]]
		}
	}
	for _, row := range r["pvseg"] {
		start, err := strconv.Atoi(row["pvseg_start"])
		size, err2 := strconv.Atoi(row["pvseg_size"])
		if err := errors.Join(err, err2); err != nil {
			t.Fatal(err)
		}
		for i := range size {
			owners[strconv.Itoa(start+i)] = names[row["lv_uuid"]]
		}
	}
	slices.SortFunc(r["lv"], func(a, b lvmtest.Row) int { return strings.Compare(a["lv_name"], b["lv_name"]) })
	out = slices.Concat(r["vg"], r["pv"], r["lv"])
	for _, row := range out {
		for _, varying := range []string{"vg_uuid", "lv_uuid", "lv_time", "data_percent", "metadata_percent"} {
			if row[varying] != "" {
				row[varying] = "set"
			}
		}
	}
	return append(out, owners)
}
