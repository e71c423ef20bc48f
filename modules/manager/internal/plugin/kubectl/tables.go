package kubectl

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

// tree writes nodes, drives and volumes.
func (p *printer) tree(t overview.Tree) {
	rows := [][]cell{titles("NODE / DRIVE / VOLUME", "STATE", "CLAIM", "BACKEND", "TOTAL", "RESERVED", "FREE", "LARGEST", "USE")}
	for _, n := range t.Nodes {
		rows = append(rows, row(n.Name, state(n.State, n.Cordoned), "", "", n.Space))
		media := len(n.Drives) + len(n.Pools)
		for i, d := range n.Drives {
			branch, below := fork(i, media)
			rows = append(append(rows, driveRow(branch+d.Serial, d)), volumeRows(below, d.Volumes)...)
		}
		for i, pool := range n.Pools {
			branch, below := fork(len(n.Drives)+i, media)
			rows = append(append(rows, poolRow(branch, pool)), volumeRows(below, pool.Volumes)...)
		}
	}
	rows = append(rows, row("all claimed drives", cell{}, "", "", t.Space))
	p.table("", rows)
	if t.Unclaimed > 0 {
		p.printf("\n%s on drives that nothing claims\n", capacity.Text(t.Unclaimed))
	}
	for _, n := range t.Nodes {
		if n.RefusedBlockDevices != "" {
			p.printf("\nnode %s refuses %s\n", n.Name, n.RefusedBlockDevices)
		}
	}
	p.unreadable(t.Unreadable)
}

func titles(names ...string) []cell {
	cells := make([]cell, 0, len(names))
	for _, n := range names {
		cells = append(cells, cell{n, head})
	}
	return cells
}

func state(text string, cordoned bool) cell {
	c := cell{text, bad}
	switch text {
	case "Ready", "Claimed":
		c.style = good
	case "Available", "":
		c.style = ""
	}
	if cordoned {
		c = cell{strings.TrimPrefix(c.text+",Cordoned", ","), busy}
	}
	return c
}

func row(name string, state cell, claim, backend string, s overview.Space) []cell {
	largest := "?"
	if s.Free == 0 {
		largest = "0"
	} else if s.Largest != nil {
		largest = capacity.Text(*s.Largest)
	}
	return []cell{
		plain(name), state, plain(claim), plain(backend),
		plain(capacity.Text(s.Total)), plain(capacity.Text(s.Reserved)), plain(capacity.Text(s.Free)), plain(largest), plain(bar(s.Reserved, s.Total)),
	}
}

// driveRow leaves out what a drive that is not claimed cannot give.
func driveRow(name string, d overview.Drive) []cell {
	if d.Path != "" {
		name += " (" + d.Path + ")"
	}
	backend := cmp.Or(string(d.VolumeManager), strings.TrimSuffix(d.Backend, "none"))
	if d.ThinPool != nil {
		backend += fmt.Sprintf(" (%d%% used)", d.ThinPool.DataPercent)
	}
	r := row(name, state(d.State, d.Cordoned), d.Claim, backend, d.Space)
	if d.Claim == "" {
		return r[:5]
	}
	return r
}

// fork draws the i-th of n branches, and what stands before the rows below it.
func fork(i, n int) (branch, below string) {
	if i == n-1 {
		return "└─ ", "   "
	}
	return "├─ ", "│  "
}

func volumeRows(below string, all []overview.Volume) [][]cell {
	var rows [][]cell
	for i, v := range all {
		leaf, _ := fork(i, len(all))
		rows = append(rows, volumeRow(below+leaf, v))
	}
	return rows
}

func volumeRow(branch string, v overview.Volume) []cell {
	name, status := v.Claim, cell{}
	if name == "" {
		name = v.Partition
	}
	if v.Deleting {
		status = cell{"Deleting", busy}
	}
	return []cell{plain(branch + name), status, plain(""), plain(""), plain(""), plain(capacity.Text(v.Bytes))}
}

func poolRow(branch string, pool overview.Pool) []cell {
	status := cell{"NotReady", bad}
	if pool.Ready && pool.Degraded {
		status = cell{"Ready,Degraded", busy}
	} else if pool.Ready {
		status = cell{"Ready", good}
	}
	return row(branch+"pool "+pool.Name, status, "", "zfs", pool.Space)
}

// plan writes what an action does.
func (p *printer) plan(plan *whatif.Plan) {
	p.printf("%s: %d volumes affected, %d refusals\n", p.paint(cell{plan.Action + " " + plan.Subject, head}), len(plan.Volumes), len(plan.Refusals))
	if len(plan.Volumes) > 0 {
		rows := [][]cell{titles("VOLUME", "SIZE", "ROLE", "PODS", "OUTAGE")}
		if plan.Volumes[0].Outcome != "" {
			rows[0] = titles("VOLUME", "SIZE", "OUTCOME", "PODS", "OUTAGE")
		}
		for _, v := range plan.Volumes {
			name, pods := v.Claim, strings.Join(v.Pods, ",")
			if name == "" {
				name = v.Partition
			}
			if pods == "" {
				pods = "-"
			}
			rows = append(rows, []cell{plain(name), plain(capacity.Text(v.Bytes)), plain(cmp.Or(string(v.Outcome), string(v.Role))), plain(pods), plain(v.Outage)})
		}
		p.printf("\n")
		p.table("  ", rows)
	}
	if len(plan.Refusals) > 0 {
		rows := [][]cell{titles("REFUSES", "WHY")}
		for _, r := range plan.Refusals {
			rows = append(rows, []cell{{r.Object, bad}, plain(r.Message)})
		}
		p.printf("\n")
		p.table("  ", rows)
	}
	if len(plan.Notes)+len(plan.Unreadable) > 0 {
		p.printf("\n")
	}
	for _, note := range plan.Notes {
		p.printf("note: %s\n", note)
	}
	p.unreadable(plan.Unreadable)
}
