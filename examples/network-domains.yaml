# A storage node that the pods of two racks reach, under a DNS name. Replace storage-a, the domains and the name with yours.
apiVersion: storage.distort.io/v1alpha1
kind: StorageNode
metadata: {name: storage-a}
spec:
  networkDomain: storage
  reachableFrom: [rack-1, rack-2]
  endpoints:
    - {protocol: nvme-tcp, host: storage-a.san.example.com}
