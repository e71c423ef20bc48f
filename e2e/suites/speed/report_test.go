package speed

import (
	"fmt"
	"os"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
)

const thousand, million = 1e3, 1e6

// table compares the steps that each backend has, in units of so many instructions.
func table(results []result, unit float64, steps ...string) string {
	rows := [][]string{{"backend", "step", "DISTORT", "by hand", "ratio", "by hand against itself"}}
	for _, r := range results {
		title := r.Backend
		for _, step := range steps {
			if r.Ours[step] != nil {
				rows, title = append(rows, append([]string{title, step}, r.Ours[step].comparison(r.ByHand[step], unit)...)), ""
			}
		}
	}
	return figures.Table(rows)
}

func growth(results []result) string {
	rows := [][]string{{"backend", "DISTORT", "by hand", "ratio", "by hand against itself", "growth", "growth by hand"}}
	for _, r := range results {
		row := append([]string{r.Backend}, r.Ours[crowded].comparison(r.ByHand[crowded], million)...)
		rows = append(rows, append(row, r.Ours[crowded].ratio(r.Ours[created]), r.ByHand[crowded].ratio(r.ByHand[created])))
	}
	return figures.Table(rows)
}

func plotBursts(results []result, burst int) string {
	var groups []figures.Group
	for _, r := range results {
		for _, step := range []string{creations, clones, deletions} {
			if r.Ours[step] != nil {
				groups = append(groups, figures.Group{Name: r.Backend + ": " + step, Bars: []figures.Bar{
					{Name: "DISTORT, at once", Value: r.Ours[step].least() / 1e9}, {Name: "by hand, in turn", Value: r.ByHand[step].least() / 1e9},
				}})
			}
		}
	}
	return figures.Plot(fmt.Sprintf("Instructions of the storage node for %d volumes", burst), "billion", groups)
}

// report writes the sections and the plot.
func (w bench) report(results []result, volumes int) {
	burst := burstOf(volumes)
	w.Must(os.WriteFile(w.path("docs", "performance-data.svg"), []byte(plotBursts(results, burst)), 0o644))
	w.Publish(`The life of a volume

Millions of instructions for one volume of 1 GiB, with ext4 unless it is a dataset.

` + table(results, million, created, used, released, deleted))
	w.Publish(fmt.Sprintf(`Many volumes at once

Millions of instructions for %d volumes of 4 MiB with their exports. DISTORT gets all calls at once, and the shell makes one
change after the other. Creations begin and deletions end with one volume; clones are made beside the created ones.

![The table below as bars](performance-data.svg)

%s`, burst, table(results, million, creations, clones, deletions)))
	w.Publish(fmt.Sprintf(`Beside many volumes

Millions of instructions to create and export one volume beside %d others. Growth is the ratio to the same beside one.

%s`, min(crowd, volumes), growth(results)))
	w.Publish(fmt.Sprintf(`Reads and writes

Thousands of instructions on both nodes for one direct request of 4 KiB to a raw volume, as the lowest of %d turns of %d.
DISTORT's side includes [the queue](explanation/outages.md) that holds I/O during an outage. No request passes the agent, which
is stopped meanwhile. Both zvols have %s, and the lab does not flush the file that holds their pool.

%s`, jobTurns, requests, "`sync=always`", table(results, thousand, reads, writes)))
}

func (w bench) reportReboot(results []result, volumes int) {
	w.Publish(fmt.Sprintf(`After a reboot

Millions of instructions from the start of the agent's container until %d attached volumes are served again. The shell
activates its volumes, exports each and admits the host. Both nodes were rebooted, and their pools are imported already.

%s`, volumes, table(results, million, restarted)))
}
