package speed

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	creations = 7
	// inGroup begins a script that gets the name of a volume group. Its lvm is the node's own, with
	// the group's system ID; it makes links itself, since the agent's udev rule makes none.
	inGroup = `g=$1; lvm() { c=$1; shift; command lvm $c --config 'global{system_id_source="lvmlocal"} local{system_id="distort"} activation{monitoring=0 udev_rules=0}' "$@" >&2; }
`
	// createByHand gets the options of lvcreate, and prints nanoseconds.
	createByHand = inGroup + `shift; cd /sys/kernel/config/nvmet; s=subsystems/` + handNQN + `; p=$(ls -d ports/* | head -n 1)
began=$(date +%s%N)
lvm lvcreate --yes --name by_hand "$@" $g
mkdir $s $s/namespaces/1; echo /dev/$g/by_hand >$s/namespaces/1/device_path; echo 1 >$s/namespaces/1/enable; ln -s $PWD/$s $p/subsystems/
echo $(($(date +%s%N) - began))
rm $p/$s; rmdir $s/namespaces/1 $s; lvm lvremove --yes $g/by_hand`
)

func TestCreationBesideOtherVolumes(t *testing.T) {
	w, ctx := open(t), t.Context()
	drive := layout.Drives()[0]
	group := identity.VolumeGroup(drive)
	clock := w.startClock(&v1alpha1.NVMePartitionList{})
	rows := [][]string{{"volume manager", "volumes", "DISTORT", "by hand", "ratio", "least and most", "growth", "growth by hand"}}
	for _, manager := range []v1alpha1.VolumeManager{v1alpha1.VolumeManagerLVM, v1alpha1.VolumeManagerLVMThin} {
		suite.Must(t, w.ClaimDrives(ctx, []string{drive}))
		removeAnchor := w.anchor(manager, clock)
		options := []string{group, "--size", "4m"}
		if manager == v1alpha1.VolumeManagerLVMThin {
			options = []string{group, "--virtualsize", "4m", "--thinpool", "pool"}
		}
		var first [2]float64
		others := 0
		for _, volumes := range []int{5, 500, 1000} {
			w.setFillers(group, manager, others, volumes-2) // beside the anchor and the new volume
			others = volumes - 2
			// The agent reads the metadata again after a change by somebody else, which is not measured.
			w.createSmall(name, manager)()
			w.next(clock.created)
			var ours, byHand, ratios []float64
			for i := range creations {
				remove := w.createSmall(name, manager)
				nanoseconds, err := strconv.ParseFloat(w.sh(w.storage, createByHand, options...), 64)
				suite.Must(t, err)
				remove()
				ours, byHand = append(ours, w.next(clock.created)), append(byHand, nanoseconds/1e9)
				ratios = append(ratios, ours[i]/byHand[i])
			}
			if first[0] == 0 {
				first = [2]float64{median(ours), median(byHand)}
			}
			growth, handGrowth := median(ours)/first[0], median(byHand)/first[1]
			rows = append(rows, []string{
				string(manager), strconv.Itoa(volumes), seconds(ours), seconds(byHand), fmt.Sprintf("%.2f", median(ratios)), spread(ratios),
				fmt.Sprintf("%.2f", growth), fmt.Sprintf("%.2f", handGrowth),
			})
			t.Log(rows[len(rows)-1])
		}
		w.setFillers(group, manager, others, 0)
		removeAnchor()
		suite.Must(t, w.ReleaseDrives(ctx, []string{drive}))
	}
	w.publish(fmt.Sprintf(`Creating a logical volume

The time from the placement of a volume of 4 MiB to its export, in %d turns with lvcreate and writes to configfs
in the same volume group. Growth is the ratio to the time beside 5 volumes.
All but two of the volumes are written into LVM's metadata at once, and activated.
A deletion comes before each creation, so the agent knows the metadata, as it does when nobody else changes it.

%s`, creations, figures.Table(rows)))
}

// createSmall creates a volume of one extent.
func (w *world) createSmall(claim string, manager v1alpha1.VolumeManager) (remove func()) {
	t, ctx := w.t, w.t.Context()
	suite.Must(t, w.CreateClass(ctx, flow.Class{Name: claim, Parameters: map[string]string{"transport": "tcp", "volume-manager": string(manager)}}))
	suite.Must(t, w.CreateClaim(ctx, flow.Claim{Name: claim, Class: claim, Size: "4Mi", Block: true}))
	_, err := w.WaitBound(ctx, claim, time.Now())
	suite.Must(t, err)
	return func() {
		suite.Must(t, w.DeleteClaim(ctx, claim))
		suite.Must(t, w.DeleteClass(ctx, claim))
	}
}

// anchor creates the first volume of a drive, and with it the volume group, which is not measured.
func (w *world) anchor(manager v1alpha1.VolumeManager, c clock) (remove func()) {
	remove = w.createSmall(name+"-anchor", manager)
	w.next(c.created)
	return remove
}

const (
	// filler is a logical volume in LVM's metadata, on one line.
	filler = `filler%d { id = "filler-0000-0000-0000-0000-0000-%06[1]d" status = ["READ", "WRITE", "VISIBLE"] ` +
		`creation_time = 1 creation_host = "lab" segment_count = 1 ` +
		"segment1 { start_extent = 0 extent_count = 1 %s } }\n"
	// udev's rules would take half a second for each.
	muteUdev   = `mkdir -p /run/udev/rules.d; for f in /lib/udev/rules.d/*; do ln -sf /dev/null /run/udev/rules.d/${f##*/}; done; udevadm control --reload`
	unmuteUdev = `udevadm settle --timeout 900; find /run/udev/rules.d -lname /dev/null -delete; udevadm control --reload`
	// lastExtent is that of a drive of the lab. The product takes extents from the start.
	lastExtent = layout.DriveBytes>>22 - 4
)

var fillers = regexp.MustCompile(`(?ms)^\t\tfiller\d+ \{$.*?^\t\t\}$`)

// setFillers changes the number of volumes that only fill the group. One lvcreate for each would take an hour.
func (w *world) setFillers(group string, manager v1alpha1.VolumeManager, have, want int) {
	var text, messages strings.Builder
	for i := range want {
		segment := fmt.Sprintf(`type = "striped" stripe_count = 1 stripes = ["pv0", %d]`, lastExtent-i)
		if manager == v1alpha1.VolumeManagerLVMThin {
			const firstID = 1000
			segment = fmt.Sprintf(`type = "thin" thin_pool = "pool" transaction_id = 0 device_id = %d`, firstID+i)
			if i >= have {
				fmt.Fprintf(&messages, "dmsetup message $g-pool-tpool 0 create_thin %d\n", firstID+i)
			}
		}
		fmt.Fprintf(&text, filler, i, segment)
	}
	w.sh(w.storage, muteUdev)
	defer w.sh(w.storage, unmuteUdev)
	if want == 0 {
		w.sh(w.storage, `dmsetup remove --noudevsync --retry $(dmsetup ls | grep -o "^$1-filler[0-9]*")`, group)
	}
	metadata := fillers.ReplaceAllString(w.sh(w.storage, inGroup+`lvm vgcfgbackup --file /tmp/group $g; cat /tmp/group`, group), "")
	metadata = strings.Replace(metadata, "logical_volumes {\n", "logical_volumes {\n"+text.String(), 1)
	script := inGroup + "cat >/tmp/group\n" + messages.String() + "lvm vgcfgrestore --force --yes --file /tmp/group $g; lvm vgchange --noudevsync --activate y $g"
	_, err := w.storage.Pipe(w.t.Context(), strings.NewReader(metadata), "sh", "-ec", script, "sh", group)
	suite.Must(w.t, err)
	if active := w.sh(w.storage, `dmsetup ls | grep -c "^$1-filler" || true`, group); active != strconv.Itoa(want) {
		w.t.Fatalf("%s of %d volumes are active", active, want)
	}
}
