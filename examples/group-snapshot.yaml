# Snapshots at one instant of all claims with the label app=database.
apiVersion: groupsnapshot.storage.k8s.io/v1
kind: VolumeGroupSnapshot
metadata: {name: database-1}
spec:
  volumeGroupSnapshotClassName: distort
  source:
    selector:
      matchLabels: {app: database}
