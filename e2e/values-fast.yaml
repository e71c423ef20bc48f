# What the fast lab adds to values.yaml: the controllers run on the node that is not
# emulated, and the node plugin on all others.
manager: &onTheHost
  nodeSelector: {lab.distort.io/role: host}
  tolerations: [{key: lab.distort.io/role, value: host}]
csiController: *onTheHost
csiNode:
  nodeSelector: {lab.distort.io/guest: "true"}
  updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}
leaderElection:
  leaseSeconds: 27
