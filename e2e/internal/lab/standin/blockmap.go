package standin

import (
	"context"
	"path"
)

// kubelet keeps a raw volume open for each pod: it bind mounts the published device to a map file, and attaches a
// loop device to that file. These scripts follow MapBlockVolume and UnmapBlockVolume of its package volume/util.
// Their arguments are the published device, the map file and the pod's link.
const (
	findLoopDevice = `published=$1 file=$2 link=$3 loop=
for attribute in /sys/block/loop*/loop/backing_file; do
  # A loop device that is not attached has no such attribute.
  read -r backing 2>/dev/null <"$attribute" || continue
  if [ "${backing% (deleted)}" = "$file" ]; then
    loop=${attribute#/sys/block/}
    loop=/dev/${loop%%/*}
    break
  fi
done
`
	mapScript = findLoopDevice + `mkdir -p "${file%/*}" "${link%/*}"
if [ ! -b "$file" ]; then
  : >>"$file"
  mount -o bind "$published" "$file"
fi
ln -sfn "$published" "$link"
[ -n "$loop" ] || losetup -f "$file"`

	unmapScript = findLoopDevice + `[ -z "$loop" ] || losetup -d "$loop"
rm -f "$link"
[ ! -b "$file" ] || umount "$file"
rm -f "$file"`
)

// mapDir has the map file of each pod that uses the raw volume.
func (v *volume) mapDir() string { return path.Join(csiDir, "volumeDevices", v.pv.Name, "dev") }

// publishDir has the published device of each pod that uses the raw volume.
func (v *volume) publishDir() string { return path.Join(csiDir, "volumeDevices/publish", v.pv.Name) }

// deviceLink is the link to the published device, from which containers get the raw volume.
func (m *mount) deviceLink() string {
	return path.Join(m.pod.dir(), "volumeDevices/kubernetes.io~csi", m.pv.Name)
}

// mapDevice follows the publication of a raw volume.
func (m *mount) mapDevice(boot context.Context) error { return m.runMapScript(boot, mapScript) }

// unmapDevice comes before a raw volume is unpublished.
func (m *mount) unmapDevice(boot context.Context) error { return m.runMapScript(boot, unmapScript) }

func (m *mount) runMapScript(boot context.Context, script string) error {
	if !m.block() {
		return nil
	}
	file := path.Join(m.mapDir(), string(m.pod.object.UID))
	_, err := m.node.Guest.Output(boot, "sh", "-ec", script, "sh", m.target(), file, m.deviceLink())
	return err
}

// directories returns those that kubelet removes after it has unstaged the volume. Each comes before its parent.
func (v *volume) directories() []string {
	if !v.block() {
		return []string{v.stagingPath()}
	}
	return []string{v.publishDir(), v.stagingPath(), v.mapDir(), path.Dir(v.mapDir())}
}
