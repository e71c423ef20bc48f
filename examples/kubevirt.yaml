# Disks for KubeVirt, with two replicas. A live migration opens a disk on two nodes, so it must be a raw ReadWriteMany volume.
# Such volumes cannot have LUKS. docs/operations/virtual-machines.md says what the nodes need.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: distort-vm}
provisioner: storage.distort.io
parameters: {transport: tcp, volume-manager: lvm-thin, replicas: "2", allow-multi-writer: "true"}
allowVolumeExpansion: true
---
# CDI does not know DISTORT. This makes DataVolumes of the class ask for such volumes, and clone them on the drive.
apiVersion: cdi.kubevirt.io/v1beta1
kind: StorageProfile
metadata: {name: distort-vm}
spec:
  cloneStrategy: csi-clone
  claimPropertySets:
    - {accessModes: [ReadWriteMany], volumeMode: Block}
    # For the persistent TPM and EFI state of a machine.
    - {accessModes: [ReadWriteOnce], volumeMode: Filesystem}
