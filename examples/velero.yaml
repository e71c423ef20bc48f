# The class that Velero takes its snapshots with. See docs/operations/backup.md.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: distort-velero
  labels: {velero.io/csi-volumesnapshot-class: "true"}
driver: storage.distort.io
deletionPolicy: Delete
