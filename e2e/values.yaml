# Values of charts/distort in the lab. Its images are in the nodes before they boot; the
# product's are named by a second file, which `make images` writes.
images:
  provisioner: {repository: distort.local/csi-provisioner, tag: v6.4.1}
  attacher: {repository: distort.local/csi-attacher, tag: v4.13.0}
  resizer: {repository: distort.local/csi-resizer, tag: v2.3.1}
  snapshotter: {repository: distort.local/csi-snapshotter, tag: v8.7.0}
  pullPolicy: Never
# Emulated guests may stand still for longer than a lease of the default length.
leaderElection:
  leaseSeconds: 90
# The tests wait for what the agent sees of its host.
agent:
  extraArgs: [--scan-interval=20s]
