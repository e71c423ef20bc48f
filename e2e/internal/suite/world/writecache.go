package world

// HideWriteCache has the agent of a node take its first drive for one without a write cache, which QEMU cannot emulate.
// The kernel then sends that drive no flushes. Only the attribute fua is replaced by a file.
func (w *World) HideWriteCache(node string) (undo func()) {
	w.T.Helper()
	queue := "queue=/sys/block/$(basename " + DrivePath(w.DriveOf(node)) + ")/queue; "
	const restartAgent = "; pkill -x distort-agent"
	w.On(node, queue+"echo write through >$queue/write_cache; echo 0 >/run/fua; mount --bind /run/fua $queue/fua"+restartAgent)
	return func() {
		w.On(node, queue+"umount $queue/fua; rm /run/fua; echo write back >$queue/write_cache"+restartAgent)
	}
}
