package suite

// Disconnect returns a shell command that deletes a guest's controllers of one subsystem. It does not use
// nvme-cli, which reads all controllers first and can crash when another one disappears meanwhile.
// A controller that the kernel is already deleting is no error.
func Disconnect(nqn string) string {
	return `for c in /sys/class/nvme/*; do
  if [ "$(cat $c/subsysnqn 2>/dev/null)" = "` + nqn + `" ]; then echo 1 >$c/delete_controller || [ ! -e $c/delete_controller ]; fi
done`
}
