# Alert rules of DISTORT. The chart makes a PrometheusRule of them when
# metrics.prometheusRule is true; `promtool check rules` reads this file as it is.
# docs/operations/troubleshooting.md has a section for each alert.
groups:
  - name: distort
    rules:
      - alert: DistortStorageNodeNotReady
        expr: distort_manager_storage_node_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Storage node {{ $labels.node }} cannot take volumes.
          description: What is mounted goes on; nothing is placed there, and no host is admitted or fenced. See kubectl describe rdmastoragenode {{ $labels.node }}.
      - alert: DistortExportsMissing
        expr: sum by (instance) (distort_agent_exports{exported="false"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} volumes of {{ $labels.instance }} are not exported.'
          description: kubectl distort explain --all names them and says why.
      - alert: DistortHostsNotAdmitted
        expr: sum by (instance) (distort_agent_hosts{admitted="false"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} attachments to {{ $labels.instance }} are not granted, or not revoked.'
          description: kubectl distort explain --all names the volumes and says why.
      - alert: DistortFenceUnproven
        expr: increase(distort_agent_fence_duration_seconds_count{result="unproven"}[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: A host could not be proven to be fenced on {{ $labels.instance }}.
          description: Its volume cannot move to another node until it is. The condition AccessReady of the attachment says what is missing.
      - alert: DistortExportsRepaired
        expr: increase(distort_agent_export_repairs_total[1h]) > 3
        labels: {severity: warning}
        annotations:
          summary: Exports of {{ $labels.instance }} are changed by somebody else.
          description: The agent has set them right {{ printf "%.0f" $value }} times within an hour; its log says what differed.
      - alert: DistortStrangers
        expr: distort_agent_strangers > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The target of {{ $labels.instance }} has orphans, which no object asks for.
          description: They are left alone. Condition TargetAudited of the RDMAStorageNode names them.
      - alert: DistortPathsDown
        expr: sum by (instance, transport) (distort_csi_initiator_paths{state!="live"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} connections over {{ $labels.transport }} of {{ $labels.instance }} are down.'
          description: I/O to volumes without another path waits until the target is back or ctrl-loss-tmo ends.
      # On Linux before 6.3, only the latencies show that the parts of a large request end.
      # The last line adds the claim if the manager is there to name it.
      - alert: DistortVolumeIOWaits
        expr: |-
          group by (volume) (
            distort_csi_volume_blocked == 1
            or min_over_time(distort_csi_volume_requests_in_flight[2m]) > 0
              and sum without (operation) (increase(distort_csi_volume_operations_total[2m])) == 0
              unless sum without (operation) (increase(distort_csi_volume_latency_seconds_total[2m])) > 0
          )
          * on (volume) group_left (claim) (topk by (volume) (1, distort_manager_volume_info) or on (volume) group by (volume) (distort_csi_volume_blocked))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The I/O of {{ or $labels.claim $labels.volume }} waits.
          description: kubectl distort top shows its node and its replicas, and kubectl distort explain says why.
      - alert: DistortCallsFail
        expr: sum by (method, code) (rate(distort_csi_rpc_duration_seconds_count{code=~"Internal|Unknown|DataLoss|FailedPrecondition"}[10m])) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.method }} fails with {{ $labels.code }}.'
          description: The Events of the claims and pods say why, as does the log of distort-csi.
      - alert: DistortProvisioningSlow
        expr: histogram_quantile(0.95, sum by (le) (rate(distort_agent_provision_duration_seconds_bucket[30m]))) > 30
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: It takes {{ $value | humanizeDuration }} until a new volume is exported.
      - alert: DistortMountingSlow
        expr: histogram_quantile(0.95, sum by (le) (rate(distort_csi_publish_to_mounted_seconds_bucket[30m]))) > 60
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: It takes {{ $value | humanizeDuration }} from attaching a volume until it is mounted.
      - alert: DistortVolumesRefused
        expr: increase(distort_manager_placements_total{result="refused"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: No drive can hold a new volume.
          description: Condition Placed of the NVMePartition counts the reasons; kubectl distort capacity shows what is left.
      - alert: DistortVolumesWithoutPersistentVolume
        expr: distort_manager_volumes_without_persistent_volume > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No PersistentVolume speaks of {{ $value }} volumes.
          description: They take space that nobody uses. kubectl distort prune lists them, and deletes those that you name.
      - alert: DistortSpaceLow
        expr: distort_manager_free_bytes / (distort_manager_capacity_bytes > 0) < 0.1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} has {{ $value | humanizePercentage }} of its claimed drives left.
      - alert: DistortThinPoolUnhealthy
        expr: distort_manager_thin_pools_unhealthy > 0
        labels: {severity: critical}
        annotations:
          summary: A thin pool of {{ $labels.node }} is nearly full, full or failed.
          description: Writes to its volumes fail once it is full. Condition ThinPoolHealthy of the NVMeDevice or StorageNode says what to do.
      - alert: DistortReplicasDiffer
        expr: max by (claim) (distort_manager_volume_different_bytes) > 0
        labels: {severity: critical}
        annotations:
          summary: The replicas of claim {{ $labels.claim }} differ.
          description: One of them has wrong or unreadable data. kubectl distort repair shows where, and makes them equal.
      - alert: DistortPoolDegraded
        expr: max by (node, pool) (distort_manager_pool_degraded) > 0
        labels: {severity: warning}
        annotations:
          summary: Pool {{ $labels.pool }} of {{ $labels.node }} has lost redundancy.
          description: Its volumes go on. zpool status on the node names the disk to replace.
      - alert: DistortDriveWarning
        expr: distort_agent_drive_critical_warning > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Drive {{ $labels.serial }} has a critical warning.
          description: Condition Healthy of its NVMeDevice says which. kubectl distort evacuate empties it.
      - alert: DistortDriveWorn
        expr: distort_agent_drive_endurance_used_ratio >= 0.9 or increase(distort_agent_drive_media_errors_total[1h]) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Drive {{ $labels.serial }} is nearly worn out, or has new media errors.
          description: Plan to replace it. kubectl distort evacuate empties it.
      - alert: DistortReplicasMissing
        expr: distort_manager_replicated_volumes{state="Degraded"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A replica is missing in {{ $value }} replicated volumes.
          description: kubectl get volumemirrors -o wide says which, and why.
      - alert: DistortReplicatedVolumeBlocked
        expr: distort_manager_replicated_volumes{state=~"TooFewReplicas|NoCurrentReplica"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Writes wait in {{ $value }} replicated volumes ({{ $labels.state }}).
          description: kubectl get volumemirrors -o wide says which, and why.
      - alert: DistortReconcilesFail
        expr: sum by (controller) (rate(controller_runtime_reconcile_total{result="error", controller=~"partition|access|placement|claim|capacity|nodehealth|mirror"}[15m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.controller }} controller fails again and again.
