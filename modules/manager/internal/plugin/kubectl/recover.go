package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/recovery"
)

func newRecover(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "recover [--apply [--erase]] [NAME...]",
		Short: "List the volumes and snapshots that no object owns, or give them objects again",
		Long: `List the orphans on claimed drives and declared pools: volumes and snapshots that no
object owns. Also list the volumes that were restored from a backup without their
PersistentVolume. Exit code 1 when there are any.

With --apply, create their objects, and for each a PersistentVolume or a
VolumeSnapshotContent that is retained and reserved for its former claim. Names choose
some, each with its snapshots. Nothing is written to a volume.

With --apply --erase, erase the named orphans instead.`,
	}
	output, flags := outputFlag(command), command.Flags()
	apply := flags.Bool("apply", false, "create the objects")
	erase := flags.Bool("erase", false, "with --apply: erase the named orphans")
	var given recovery.Options
	flags.StringVar(&given.Filesystem, "filesystem", "", "ext4, xfs or none, for the named volumes if they have no label")
	flags.StringVar(&given.EncryptionSecret, "encryption-secret", "", "Secret with the key of the named volumes, if they are encrypted and have no label")
	passphrase := flags.String("passphrase-secret", "", "[NAMESPACE/]NAME of the Secret with the passphrase of the named volumes, if they are encrypted with LUKS")
	flags.StringVar((*string)(&given.Transport), "transport", string(v1alpha1.TransportTCP), "tcp or rdma, for volumes without a label")
	command.RunE = func(command *cobra.Command, names []string) error {
		if err := checkRecover(&given, *apply, *erase, names); err != nil {
			return err
		}
		s, err := o.connect()
		if err != nil {
			return err
		}
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		given.Namespace, given.ClaimNamespace, given.Network = o.driverNamespace, s.namespace, o.network
		if given.PassphraseSecret, err = secretOf(*passphrase, s.namespace, names); err != nil {
			return err
		}
		plan, err := recovery.Find(ctx, s.client, given)
		if err != nil {
			return err
		}
		choose, do, done := plan.Choose, recovery.Recover, "Recovered"
		if *erase {
			choose, do, done = plan.ChooseToErase, recovery.Erase, "Being erased"
		}
		chosen, err := choose(names)
		if err == nil && *apply {
			err = do(ctx, s.client, chosen)
		}
		if err != nil {
			return err
		}
		if len(names) > 0 {
			plan.Items = chosen
		}
		if !*apply {
			chosen = nil
		}
		left := slices.DeleteFunc(slices.Clone(plan.Items), func(i *recovery.Item) bool { return slices.Contains(chosen, i) })
		if output.json() {
			err = p.json(plan)
		} else {
			p.recovery(done, chosen, left, plan.More)
		}
		if err == nil && len(left) > 0 {
			return errFound
		}
		return err
	}
	return command
}

func checkRecover(o *recovery.Options, apply, erase bool, names []string) error {
	o.Filesystem, o.Transport = strings.ToLower(o.Filesystem), v1alpha1.Transport(strings.TrimPrefix(strings.ToLower(string(o.Transport)), "nvme-"))
	if o.Filesystem == "raw" || o.Filesystem == "block" {
		o.Filesystem = v1alpha1.NoFilesystem
	}
	switch {
	case !slices.Contains([]string{"", string(v1alpha1.Ext4), string(v1alpha1.XFS), v1alpha1.NoFilesystem}, o.Filesystem):
		return fmt.Errorf("--filesystem %q: must be ext4, xfs or none", o.Filesystem)
	case o.Transport != v1alpha1.TransportTCP && o.Transport != v1alpha1.TransportRDMA:
		return fmt.Errorf("--transport %q: must be tcp or rdma", o.Transport)
	case erase && (!apply || len(names) == 0):
		return errors.New("--erase needs --apply and the names of orphans")
	case o.Filesystem+o.EncryptionSecret != "" && len(names) == 0:
		return errors.New("--filesystem and --encryption-secret need the names of the volumes that they are for")
	}
	return nil
}

// secretOf reads --passphrase-secret. Its error does not show the value, which may be the passphrase.
func secretOf(text, namespace string, volumes []string) (*corev1.SecretReference, error) {
	if text == "" {
		return nil, nil
	}
	ref := &corev1.SecretReference{Namespace: namespace, Name: text}
	if namespace, name, both := strings.Cut(text, "/"); both {
		ref.Namespace, ref.Name = namespace, name
	}
	switch {
	case len(validation.IsDNS1123Label(ref.Namespace))+len(validation.IsDNS1123Subdomain(ref.Name)) > 0:
		return nil, errors.New("--passphrase-secret: must be the name of a Secret, or NAMESPACE/NAME")
	case len(volumes) == 0:
		return nil, errors.New("--passphrase-secret needs the names of the volumes that it is for")
	}
	return ref, nil
}

func (p *printer) recovery(done string, chosen, left []*recovery.Item, more bool) {
	if len(chosen)+len(left) == 0 {
		p.printf("No claimed drive or declared pool reports an orphan. An agent may take a minute to notice one.\n")
	}
	p.orphans(done, chosen)
	p.orphans("Orphans", left)
	if more {
		p.printf("An agent lists %d orphans at most. Run this again when these have their objects.\n", v1alpha1.MaxOrphans)
	}
}

func (p *printer) orphans(title string, items []*recovery.Item) {
	if len(items) == 0 {
		return
	}
	rows := [][]cell{{{"NAME", head}, {"KIND", head}, {"NODE", head}, {"ON", head}, {"SIZE", head}, {"FORMAT", head}, {"RESERVED FOR", head}, {"NOTE", head}}}
	for _, i := range items {
		rows = append(rows, []cell{
			plain(i.Name), plain(string(i.Kind)), plain(i.Node), plain(i.Location), plain(capacity.Text(i.Orphan.Size)), plain(i.Format), plain(i.ReservedFor),
			{cmp.Or(i.Refusal, i.Note), busy},
		})
	}
	p.printf("%s:\n", title)
	p.table("  ", rows)
}
