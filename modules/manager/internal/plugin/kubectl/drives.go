package kubectl

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/drives"
)

// findDrives returns the drives of these nodes, or of all.
func (o *options) findDrives(ctx context.Context, nodes []string) (*session, []drives.Drive, error) {
	s, err := o.connect()
	if err != nil {
		return nil, nil, err
	}
	all, err := drives.Find(ctx, s.client)
	for _, node := range nodes {
		if err == nil && !slices.ContainsFunc(all, func(d drives.Drive) bool { return d.Node == node }) {
			err = fmt.Errorf("--node %q: must be a storage node that reports drives", node)
		}
	}
	return s, slices.DeleteFunc(all, func(d drives.Drive) bool { return len(nodes) > 0 && !slices.Contains(nodes, d.Node) }), err
}

func nodeFlag(command *cobra.Command) *[]string {
	return command.Flags().StringSlice("node", nil, "only the drives of these nodes")
}

func newDiscover(o *options) *cobra.Command {
	command := &cobra.Command{Use: "discover", Short: "List the drives of all storage nodes, and why one cannot be used", Args: none}
	output, nodes := outputFlag(command), nodeFlag(command)
	command.RunE = func(command *cobra.Command, _ []string) error {
		_, all, err := o.findDrives(command.Context(), *nodes)
		switch p := newPrinter(command.OutOrStdout()); {
		case err != nil:
		case output.json():
			err = p.json(all)
		case len(all) == 0:
			p.printf("No node reports a drive. Label storage nodes with storage.distort.io/storage-node=true, and name disks other than\n" +
				"NVMe drives in the chart's agent.blockDevices. kubectl distort preflight checks the agents.\n")
		default:
			p.drives(all...)
			p.warnOfWriteCaches(all)
		}
		return err
	}
	return command
}

func newClaimDrives(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "claim SERIAL...|--all [--apply]",
		Short: "Give drives to DISTORT",
		Long: `Give the named drives to DISTORT, or all that discover lists as Available.
--all leaves out the network disks of clouds, which may be volumes of another driver.
With --apply, each gets an NVMeDeviceClaim. Nothing is written to a drive before its first volume.`,
	}
	flags, nodes := command.Flags(), nodeFlag(command)
	every, apply := flags.Bool("all", false, "all available drives, except the network disks of clouds"), flags.Bool("apply", false, "create the claims")
	layout := flags.String("layout", "", "keep the drives for one kind of volume: partition, lvm, lvm-thin or lvol")
	command.RunE = func(command *cobra.Command, serials []string) error {
		if *every == (len(serials) > 0) {
			return errors.New("name the serial numbers of drives, or give --all")
		}
		s, all, err := o.findDrives(command.Context(), *nodes)
		for i := 0; i < len(serials) && err == nil; i++ {
			_, err = drives.Named(all, serials[i], drives.Available, drives.Claimed)
		}
		chosen := drives.ToClaim(all, serials)
		p := newPrinter(command.OutOrStdout())
		switch {
		case err != nil:
		case len(chosen) == 0:
			p.printf("There is no further drive to claim; see kubectl distort discover.\n")
		case !*apply:
			p.drives(chosen...)
			p.printf("Add --apply to claim these drives.\n")
		}
		for i := 0; *apply && i < len(chosen) && err == nil; i++ {
			if err = chosen[i].Claim(command.Context(), s.client, o.driverNamespace, v1alpha1.DriveLayout(*layout)); err == nil {
				p.printf("Drive %s of node %s is claimed.\n", chosen[i].Serial, chosen[i].Node)
			}
		}
		return err
	}
	return command
}

func newWipe(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "wipe SERIAL [--apply]",
		Short: "Show what is on a used drive, or wipe it",
		Long: `Show what is on a drive that discover lists as NotBlank.

With --apply, its partition table and signatures are removed, and its data is lost.
A drive that is claimed, or that its node uses, is refused.`,
		Args: oneOf("serial number"),
	}
	apply := command.Flags().Bool("apply", false, "wipe the drive")
	command.RunE = func(command *cobra.Command, args []string) error {
		s, all, err := o.findDrives(command.Context(), nil)
		if err != nil {
			return err
		}
		d, err := drives.Named(all, args[0], drives.NotBlank)
		if err != nil {
			return err
		}
		p := newPrinter(command.OutOrStdout())
		p.drives(d)
		if !*apply {
			p.printf("Add --apply to wipe it. That cannot be undone.\n")
		} else if err = d.Wipe(command.Context(), s.client); err == nil {
			p.printf("Drive %s is blank.\n", d.Serial)
		}
		return err
	}
	return command
}

func (p *printer) drives(all ...drives.Drive) {
	rows := [][]cell{{{"NODE", head}, {"SERIAL", head}, {"LOCATION", head}, {"MODEL", head}, {"SIZE", head}, {"STATE", head}, {"NOTE", head}}}
	styles := map[string]style{drives.Available: good, drives.NotBlank: busy, drives.Unusable: bad}
	for _, d := range all {
		size := ""
		if d.Bytes > 0 {
			size = capacity.Text(d.Bytes)
		}
		rows = append(rows, []cell{plain(d.Node), plain(d.Serial), plain(d.Location), plain(d.Model), plain(size), {d.State, styles[d.State]}, plain(d.Note)})
	}
	p.table("", rows)
}

func (p *printer) warnOfWriteCaches(all []drives.Drive) {
	var serials []string
	for _, d := range all {
		if d.VolatileWriteCache && d.State != drives.Unusable {
			serials = append(serials, d.Serial)
		}
	}
	if len(serials) == 0 {
		return
	}
	p.printf("\nThese drives have a volatile write cache: %s.\n", strings.Join(serials, ", "))
	p.printf("For partitions and linear LVM, DISTORT switches it off unless agent.keepWriteCaches is set.\n" +
		"Each write of a consumer drive can then take milliseconds.\n")
}
