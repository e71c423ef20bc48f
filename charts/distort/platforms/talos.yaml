# No container may load modules. List them in machine.kernel.modules: nvme_tcp, nvme_rdma, dm_crypt,
# dm_multipath, dm_round_robin, dm_mirror and loop where pods run; nvmet, nvmet_tcp, nvmet_rdma, dm_thin_pool and loop on storage nodes.
# Talos activates volume groups inside raw volumes. Give it the global_filter of docs/operations/install.md.
# The kernel cannot authenticate NVMe connections, so keep the storage network isolated.
agent:
  loadModules: false
  # /etc is read-only.
  udevRulesDir: ""
csiNode:
  loadModules: false
  # There is no systemd to write it.
  shutdownMarker: ""
# These values are rendered in a test, and have not been run on the platform.
