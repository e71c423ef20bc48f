package lvmtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/api/capacity"
)

// exitFailed is the exit code of a command of lvm that was understood and has failed.
const exitFailed = 5

// call is a parsed command line. A flag has an empty value.
type call struct {
	options  map[string]string
	operands []string
}

func parse(args []string) call {
	c := call{options: map[string]string{}}
	for i := 0; i < len(args); i++ {
		switch name := strings.TrimPrefix(args[i], "--"); {
		case name == "":
			c.operands = args[i+1:]
			return c
		case slices.Contains([]string{"yes", "force", "norestorefile", "refresh", "nosuffix", "binary", "nolocking"}, name):
			c.options[name] = ""
		case name == "addtag" && c.options[name] != "":
			i++
			c.options[name] += "," + args[i]
		default:
			i++
			c.options[name] = args[i]
		}
	}
	return c
}

// bytes reads a size; 0 if the option is absent.
func (c call) bytes(option string) int64 {
	n, _ := strconv.ParseInt(strings.TrimSuffix(c.options[option], "b"), 10, 64)
	return n
}

func (h *Host) lvm(_ context.Context, args []string, _ string) (stdout, stderr string, code int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	c := parse(args[1:])
	change := map[string]func(call) error{
		"pvcreate": h.pvcreate, "pvremove": h.pvremove, "pvresize": h.pvresize, "vgcreate": h.vgcreate, "vgchange": h.vgchange,
		"lvcreate": h.lvcreate, "lvextend": h.lvextend, "lvchange": h.lvchange, "lvremove": h.lvremove,
	}[args[0]]
	var err error
	switch {
	case c.options["devices"] != h.drive.Inventory().Path:
		err = fmt.Errorf("the fake was not restricted to its drive: %q", args)
	case args[0] == "fullreport":
		stdout, err = h.fullreport()
	case args[0] == "lvs" && c.operands[0] == h.group:
		stdout, err = h.lvsOfGroup()
	case args[0] == "lvs":
		stdout, err = h.lvs()
	case change == nil:
		err = fmt.Errorf("the fake does not know %q", args)
	default:
		err = change(c)
		h.commit(args[0], c)
	}
	if err != nil {
		return "", err.Error(), exitFailed
	}
	return stdout, "", 0
}

// commit changes the header of the metadata area as LVM does, for each command but an activation.
func (h *Host) commit(command string, c call) {
	if _, activation := c.options["activate"]; activation || command == "lvchange" && c.options["addtag"] == "" {
		return
	}
	h.commits++
	header := fmt.Appendf(nil, "%-40s%d", "     LVM2 x[5A%r0N*>", h.commits)
	if h.group == "" {
		header = nil
	}
	h.drive.SetBlock(int64(os.Getpagesize()), header)
}

func (h *Host) pvcreate(c call) error {
	h.extents = extent.Of(c.bytes("dataalignment"), c.bytes("setphysicalvolumesize"))
	h.drive.SetHead(strings.Repeat("\x00", 512) + "LABELONE" + strings.Repeat("\x00", 16) + "LVM2 001" + c.options["uuid"])
	h.drive.SetSignatures(gpttest.Signature{Type: "LVM2_member", Offset: 0x218, UUID: dashed(c.options["uuid"]), Usage: "raid"})
	return nil
}

func (h *Host) pvresize(c call) error {
	h.extents.End = c.bytes("setphysicalvolumesize")
	return nil
}

func (h *Host) pvremove(call) error {
	if slices.ContainsFunc(h.sorted(), func(v *Volume) bool { return v.Path != "" }) {
		return errors.New("  Can't open the device exclusively")
	}
	h.extents, h.group, h.groupID, h.tags, h.hidden = extent.Range{}, "", "", nil, nil
	clear(h.volumes)
	h.drive.SetHead("")
	h.drive.SetSignatures()
	return nil
}

func (h *Host) vgcreate(c call) error {
	if h.group != "" || h.extents.Size() == 0 {
		return errors.New("  The device is no free physical volume")
	}
	h.group, h.groupID = c.operands[0], h.newUUID()
	return nil
}

func (h *Host) vgchange(c call) (err error) {
	if tag, ok := c.options["addtag"]; ok {
		h.tags = append(h.tags, tag)
	}
	for _, v := range h.sorted() {
		if to := c.options["activate"]; to == "y" && v.unsent {
			err = errors.New("  device-mapper: reload ioctl on  (253:6) failed: No data available")
		} else if to == "y" && !v.skip {
			h.activate(v)
		} else if to == "n" {
			err = errors.Join(err, h.deactivate(v))
		}
	}
	return err
}

// named returns the volume of the first operand, which is group/volume.
func (h *Host) named(c call) (*Volume, error) {
	if v := h.volumes[strings.TrimPrefix(c.operands[0], h.group+"/")]; v != nil {
		return v, nil
	}
	return nil, fmt.Errorf("  Failed to find logical volume %q", c.operands[0])
}

func (h *Host) free() extent.Set {
	free := extent.Set{h.extents}.Minus(h.hidden...)
	for _, v := range h.volumes {
		free = free.Minus(v.extents...)
	}
	return free
}

// take returns free extents of the ranges that follow the first operand, or of the whole drive.
func (h *Host) take(c call, bytes int64) (extent.Set, error) {
	var allowed []extent.Range
	for _, operand := range c.operands[1:] {
		var first, last int64
		if _, err := fmt.Sscanf(operand, h.drive.Inventory().Path+":%d-%d", &first, &last); err != nil {
			return nil, err
		}
		allowed = append(allowed, extent.Of(h.extents.Start+first*capacity.Unit, h.extents.Start+(last+1)*capacity.Unit))
	}
	free := h.free()
	if allowed != nil {
		free = free.Within(allowed...)
	}
	if free.Size() < bytes {
		return nil, errors.New("  Insufficient free space")
	}
	return free.First(bytes), nil
}

func (h *Host) lvcreate(c call) (err error) {
	v := &Volume{Name: c.options["name"], SizeBytes: cmp.Or(c.bytes("size"), c.bytes("virtualsize")), skip: c.options["setactivationskip"] == "y"}
	v.tags = slices.Sorted(strings.SplitSeq(c.options["addtag"], ","))
	switch kind := c.options["type"]; {
	case h.volumes[v.Name] != nil:
		err = fmt.Errorf("  Logical Volume %q already exists", v.Name)
	case kind == "thin-pool":
		h.hidden, err = h.take(c, v.SizeBytes+2*c.bytes("poolmetadatasize"))
	case kind == "":
		v.extents, err = h.take(c, v.SizeBytes)
	case h.volumes[poolName] == nil:
		err = errors.New("  Pool pool not found")
	case v.SizeBytes == 0:
		var of *Volume
		if of, err = h.named(c); err == nil {
			v.SizeBytes, v.Writes, v.mapped, v.origin = of.SizeBytes, of.Writes, of.mapped, of.Name
		}
	}
	if err != nil {
		return err
	}
	if c.options["type"] == "thin" {
		for _, other := range h.volumes {
			v.thinID = max(v.thinID, other.thinID+1)
		}
	}
	v.UUID, h.volumes[v.Name] = h.newUUID(), v
	if !v.skip {
		h.activate(v)
	}
	return nil
}

func (h *Host) lvextend(c call) error {
	v, err := h.named(c)
	if err != nil {
		return err
	}
	more := c.bytes("size") - v.SizeBytes
	metadata := c.bytes("poolmetadatasize")
	if metadata > 0 {
		more = v.SizeBytes + 2*metadata - h.hidden.Size()
	}
	if more <= 0 {
		return errors.New("  New size is not larger than the existing size")
	}
	if v.Name == poolName {
		taken, err := h.take(c, more)
		h.hidden = h.hidden.Plus(taken...)
		if err != nil || metadata > 0 {
			return err
		}
	}
	if len(v.extents) > 0 {
		taken, err := h.take(c, more)
		if err != nil {
			return err
		}
		v.extents = v.extents.Plus(taken...)
	}
	v.SizeBytes += more
	return nil
}

func (h *Host) lvchange(c call) error {
	v, err := h.named(c)
	if err != nil {
		return err
	}
	if tag := c.options["addtag"]; tag != "" {
		v.tags = append(slices.DeleteFunc(v.tags, func(old string) bool { return old == c.options["deltag"] }), tag)
		slices.Sort(v.tags)
		return nil
	}
	v.suspended, h.poolSuspended = false, h.poolSuspended && v.Name != poolName
	return nil
}

func (h *Host) lvremove(c call) (failed error) {
	for _, name := range c.operands {
		v, err := h.named(call{operands: []string{name}})
		if err == nil {
			err = h.deactivate(v)
		}
		if err == nil {
			delete(h.volumes, v.Name)
		}
		failed = errors.Join(failed, err)
	}
	return failed
}
