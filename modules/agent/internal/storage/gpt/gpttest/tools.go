package gpttest

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

func unknown(program string, args []string) (string, string, int) {
	return "", fmt.Sprintf("%s: the fake does not know the arguments %q\n", program, args), 64
}

var labelScript = regexp.MustCompile(`^label: gpt\nlabel-id: ([0-9A-Fa-f-]{36})\n$`)

// sfdisk writes an empty table, and leaves the kernel alone.
func (d *Drive) sfdisk(args []string, stdin string) (string, string, int) {
	m := labelScript.FindStringSubmatch(stdin)
	if m == nil || !slices.Equal(args, []string{"--no-reread", "--no-tell-kernel", "--wipe", "never", "--quiet", d.path()}) {
		return unknown("sfdisk", append(args, stdin))
	}
	d.label, d.id, d.first = "gpt", strings.ToUpper(m[1]), 2048*512/d.block
	d.primary, d.backup, d.pmbr = true, true, true
	d.entries = map[int]Partition{}
	return "", "", 0
}

func (d *Drive) blkid(args []string, _ string) (string, string, int) {
	if len(args) != 4 || args[0] != "-p" || args[1] != "-o" || args[2] != "export" {
		return unknown("blkid", args)
	}
	if args[3] != d.path() {
		return "", "", 2
	}
	var b strings.Builder
	fmt.Fprintf(&b, "DEVNAME=%s\n", d.path())
	switch {
	case len(d.sigs) > 0:
		s := d.sigs[0]
		if s.UUID != "" {
			fmt.Fprintf(&b, "UUID=%s\n", s.UUID)
		}
		for _, line := range s.Extra {
			b.WriteString(line + "\n")
		}
		fmt.Fprintf(&b, "TYPE=%s\nUSAGE=%s\n", s.Type, s.Usage)
	case d.recognised():
		fmt.Fprintf(&b, "PTUUID=%s\nPTTYPE=%s\n", strings.ToLower(strings.TrimPrefix(d.id, "0x")), d.label)
	default:
		return "", "", 2
	}
	return b.String(), "", 0
}

func (d *Drive) wipefs(args []string, _ string) (string, string, int) {
	if len(args) != 2 || args[0] != "-J" {
		return unknown("wipefs", args)
	}
	if args[1] != d.path() {
		return "", fmt.Sprintf("wipefs: error: %s: probing initialization failed: No such file or directory\n", args[1]), 1
	}
	var out []string
	add := func(offset int64, kind, uuid, label string) {
		out = append(out, fmt.Sprintf("{\n         \"device\": %q,\n         \"offset\": \"%#x\",\n         \"type\": %q,\n         \"uuid\": %s,\n         \"label\": %s\n      }",
			d.name, offset, kind, orNull(uuid), orNull(label)))
	}
	for _, s := range d.sigs {
		add(s.Offset, s.Type, s.UUID, s.Label)
	}
	if d.label == "gpt" {
		if d.primary {
			add(d.block, "gpt", "", "")
		}
		if d.backup {
			add(d.size-d.block, "gpt", "", "")
		}
		if d.pmbr {
			add(0x1fe, "PMBR", "", "")
		}
	}
	if d.label == "dos" {
		add(0x1fe, "dos", "", "")
	}
	body := "\n"
	if len(out) > 0 {
		body = "      " + strings.Join(out, ",") + "\n"
	}
	return "{\n   \"signatures\": [\n" + body + "   ]\n}\n", "", 0
}

func orNull(s string) string {
	if s == "" {
		return "null"
	}
	return strconv.Quote(s)
}
