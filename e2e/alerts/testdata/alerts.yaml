# What each alert of charts/distort/files/alerts.yaml needs to fire, and what does
# not make it fire: `make alert-test` runs it with promtool.
rule_files: [../../../charts/distort/files/alerts.yaml]
evaluation_interval: 1m

tests:
  - name: a storage node is not ready for five minutes
    interval: 1m
    input_series:
      - {series: 'distort_manager_storage_node_ready{node="a"}', values: '1 0x10'}
      - {series: 'distort_manager_storage_node_ready{node="b"}', values: '0x3 1x7'}
    alert_rule_test:
      - {alertname: DistortStorageNodeNotReady, eval_time: 5m, exp_alerts: []}
      - alertname: DistortStorageNodeNotReady
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, node: a}
            exp_annotations:
              summary: Storage node a cannot take volumes.
              description: What is mounted goes on; nothing is placed there, and no host is admitted or fenced. See kubectl describe rdmastoragenode a.

  - name: volumes are not exported
    interval: 1m
    input_series:
      - {series: 'distort_agent_exports{instance="a", exported="false"}', values: '2x10'}
      - {series: 'distort_agent_exports{instance="a", exported="true"}', values: '9x10'}
      - {series: 'distort_agent_exports{instance="b", exported="true"}', values: '9x10'}
    alert_rule_test:
      - {alertname: DistortExportsMissing, eval_time: 4m, exp_alerts: []}
      - alertname: DistortExportsMissing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 2 volumes of a are not exported.
              description: kubectl distort explain --all names them and says why.

  - name: hosts wait for access
    interval: 1m
    input_series:
      - {series: 'distort_agent_hosts{instance="a", admitted="false"}', values: '1x10'}
      - {series: 'distort_agent_hosts{instance="b", admitted="false"}', values: '1 1 0x8'}
    alert_rule_test:
      - alertname: DistortHostsNotAdmitted
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 1 attachments to a are not granted, or not revoked.
              description: kubectl distort explain --all names the volumes and says why.

  - name: a fence without proof fires at once, and not for ever
    interval: 1m
    input_series:
      - {series: 'distort_agent_fence_duration_seconds_count{instance="a", result="unproven"}', values: '0 0 1x30'}
      - {series: 'distort_agent_fence_duration_seconds_count{instance="a", result="proven"}', values: '0+1x32'}
    alert_rule_test:
      - {alertname: DistortFenceUnproven, eval_time: 1m, exp_alerts: []}
      - alertname: DistortFenceUnproven
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, result: unproven}
            exp_annotations:
              summary: A host could not be proven to be fenced on a.
              description: Its volume cannot move to another node until it is. The condition AccessReady of the attachment says what is missing.
      - {alertname: DistortFenceUnproven, eval_time: 30m, exp_alerts: []}

  - name: exports are repaired again and again
    interval: 5m
    input_series:
      - {series: 'distort_agent_export_repairs_total{instance="a"}', values: '0 0 2 2 4 6x6'}
      - {series: 'distort_agent_export_repairs_total{instance="b"}', values: '0 0 1 1 2x12'}
    alert_rule_test:
      - {alertname: DistortExportsRepaired, eval_time: 10m, exp_alerts: []}
      - alertname: DistortExportsRepaired
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Exports of a are changed by somebody else.
              description: The agent has set them right 7 times within an hour; its log says what differed.

  - name: a target has orphans, which no object asks for, for a while
    interval: 1m
    input_series:
      - {series: 'distort_agent_strangers{instance="a"}', values: '1x20'}
      - {series: 'distort_agent_strangers{instance="b"}', values: '1x10 0x10'}
    alert_rule_test:
      - {alertname: DistortStrangers, eval_time: 14m, exp_alerts: []}
      - alertname: DistortStrangers
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The target of a has orphans, which no object asks for.
              description: They are left alone. Condition TargetAudited of the RDMAStorageNode names them.

  - name: paths are down
    interval: 1m
    input_series:
      - {series: 'distort_csi_initiator_paths{instance="a", transport="tcp", state="connecting"}', values: '0 2x9'}
      - {series: 'distort_csi_initiator_paths{instance="a", transport="tcp", state="resetting"}', values: '0 1x9'}
      - {series: 'distort_csi_initiator_paths{instance="a", transport="tcp", state="live"}', values: '5x10'}
      - {series: 'distort_csi_initiator_paths{instance="a", transport="rdma", state="live"}', values: '5x10'}
    alert_rule_test:
      - {alertname: DistortPathsDown, eval_time: 2m, exp_alerts: []}
      - alertname: DistortPathsDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, transport: tcp}
            exp_annotations:
              summary: 3 connections over tcp of a are down.
              description: I/O to volumes without another path waits until the target is back or ctrl-loss-tmo ends.

  - name: calls fail for another reason than that they wait or are refused by their input
    interval: 1m
    input_series:
      - {series: 'distort_csi_rpc_duration_seconds_count{instance="a", method="NodeStageVolume", code="Internal"}', values: '0+2x30'}
      - {series: 'distort_csi_rpc_duration_seconds_count{instance="a", method="NodeStageVolume", code="OK"}', values: '0+9x30'}
      - {series: 'distort_csi_rpc_duration_seconds_count{instance="a", method="CreateVolume", code="DeadlineExceeded"}', values: '0+9x30'}
      - {series: 'distort_csi_rpc_duration_seconds_count{instance="a", method="CreateVolume", code="InvalidArgument"}', values: '0+9x30'}
    alert_rule_test:
      - alertname: DistortCallsFail
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, method: NodeStageVolume, code: Internal}
            exp_annotations:
              summary: NodeStageVolume fails with Internal.
              description: The Events of the claims and pods say why, as does the log of distort-csi.

  - name: new volumes are exported late
    interval: 1m
    input_series:
      - {series: 'distort_agent_provision_duration_seconds_bucket{instance="a", le="30"}', values: '0x60'}
      - {series: 'distort_agent_provision_duration_seconds_bucket{instance="a", le="60"}', values: '0+1x60'}
      - {series: 'distort_agent_provision_duration_seconds_bucket{instance="a", le="+Inf"}', values: '0+1x60'}
    alert_rule_test:
      - {alertname: DistortProvisioningSlow, eval_time: 10m, exp_alerts: []}
      - alertname: DistortProvisioningSlow
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: It takes 58.5s until a new volume is exported.

  - name: new volumes are exported soon
    interval: 1m
    input_series:
      - {series: 'distort_agent_provision_duration_seconds_bucket{instance="a", le="30"}', values: '0+1x60'}
      - {series: 'distort_agent_provision_duration_seconds_bucket{instance="a", le="+Inf"}', values: '0+1x60'}
    alert_rule_test:
      - {alertname: DistortProvisioningSlow, eval_time: 30m, exp_alerts: []}

  - name: volumes are mounted late on one of two nodes
    interval: 1m
    input_series:
      - {series: 'distort_csi_publish_to_mounted_seconds_bucket{instance="a", le="60"}', values: '0x60'}
      - {series: 'distort_csi_publish_to_mounted_seconds_bucket{instance="a", le="120"}', values: '0+1x60'}
      - {series: 'distort_csi_publish_to_mounted_seconds_bucket{instance="a", le="+Inf"}', values: '0+1x60'}
      - {series: 'distort_csi_publish_to_mounted_seconds_bucket{instance="b", le="60"}', values: '0+1x60'}
      - {series: 'distort_csi_publish_to_mounted_seconds_bucket{instance="b", le="120"}', values: '0+1x60'}
      - {series: 'distort_csi_publish_to_mounted_seconds_bucket{instance="b", le="+Inf"}', values: '0+1x60'}
    alert_rule_test:
      - {alertname: DistortMountingSlow, eval_time: 10m, exp_alerts: []}
      - alertname: DistortMountingSlow
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: It takes 1m 53s from attaching a volume until it is mounted.

  - name: a volume found no drive
    interval: 1m
    input_series:
      - {series: 'distort_manager_placements_total{instance="m", result="refused"}', values: '0 1x30'}
      - {series: 'distort_manager_placements_total{instance="m", result="placed"}', values: '0+1x31'}
    alert_rule_test:
      - {alertname: DistortVolumesRefused, eval_time: 0m, exp_alerts: []}
      - alertname: DistortVolumesRefused
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, instance: m, result: refused}
            exp_annotations:
              summary: No drive can hold a new volume.
              description: Condition Placed of the NVMePartition counts the reasons; kubectl distort capacity shows what is left.
      - {alertname: DistortVolumesRefused, eval_time: 25m, exp_alerts: []}

  - name: space is low, and a node without claimed drives has none to be low
    interval: 5m
    input_series:
      - {series: 'distort_manager_free_bytes{node="a"}', values: '5x12'}
      - {series: 'distort_manager_capacity_bytes{node="a"}', values: '100x12'}
      - {series: 'distort_manager_free_bytes{node="b"}', values: '50x12'}
      - {series: 'distort_manager_capacity_bytes{node="b"}', values: '100x12'}
      - {series: 'distort_manager_free_bytes{node="c"}', values: '0x12'}
      - {series: 'distort_manager_capacity_bytes{node="c"}', values: '0x12'}
    alert_rule_test:
      - {alertname: DistortSpaceLow, eval_time: 25m, exp_alerts: []}
      - alertname: DistortSpaceLow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, node: a}
            exp_annotations:
              summary: Storage node a has 5% of its claimed drives left.

  - name: a controller of ours fails again and again
    interval: 1m
    input_series:
      - {series: 'controller_runtime_reconcile_total{instance="a", controller="access", result="error"}', values: '0+9x40'}
      - {series: 'controller_runtime_reconcile_total{instance="a", controller="partition", result="error"}', values: '0+1x40'}
      - {series: 'controller_runtime_reconcile_total{instance="x", controller="replicaset", result="error"}', values: '0+9x40'}
    alert_rule_test:
      - alertname: DistortReconcilesFail
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, controller: access}
            exp_annotations:
              summary: The access controller fails again and again.

  - name: volumes are left behind
    interval: 1m
    input_series:
      - {series: 'distort_manager_volumes_without_persistent_volume', values: '0 2x30'}
    alert_rule_test:
      - {alertname: DistortVolumesWithoutPersistentVolume, eval_time: 15m, exp_alerts: []}
      - alertname: DistortVolumesWithoutPersistentVolume
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No PersistentVolume speaks of 2 volumes.
              description: They take space that nobody uses. kubectl distort prune lists them, and deletes those that you name.

  - name: a replica stays away, and then too many are missing
    interval: 1m
    input_series:
      - {series: 'distort_manager_replicated_volumes{state="Degraded"}', values: '0 2x20'}
      - {series: 'distort_manager_replicated_volumes{state="TooFewReplicas"}', values: '0x16 1x4'}
    alert_rule_test:
      - {alertname: DistortReplicasMissing, eval_time: 15m, exp_alerts: []}
      - alertname: DistortReplicasMissing
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, state: Degraded}
            exp_annotations:
              summary: A replica is missing in 2 replicated volumes.
              description: kubectl get volumemirrors -o wide says which, and why.
      - {alertname: DistortReplicatedVolumeBlocked, eval_time: 18m, exp_alerts: []}
      - alertname: DistortReplicatedVolumeBlocked
        eval_time: 19m
        exp_alerts:
          - exp_labels: {severity: critical, state: TooFewReplicas}
            exp_annotations:
              summary: Writes wait in 1 replicated volumes (TooFewReplicas).
              description: kubectl get volumemirrors -o wide says which, and why.

  - name: a thin pool fills
    interval: 1m
    input_series:
      - {series: 'distort_manager_thin_pools_unhealthy{node="s1"}', values: '0 0 1 1'}
    alert_rule_test:
      - {alertname: DistortThinPoolUnhealthy, eval_time: 1m, exp_alerts: []}
      - alertname: DistortThinPoolUnhealthy
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, node: s1}
            exp_annotations:
              summary: A thin pool of s1 is nearly full, full or failed.
              description: Writes to its volumes fail once it is full. Condition ThinPoolHealthy of the NVMeDevice or StorageNode says what to do.
  - name: drives warn and wear out
    interval: 1m
    input_series:
      - {series: 'distort_agent_drive_critical_warning{serial="A"}', values: '0x4 4x9'}
      - {series: 'distort_agent_drive_endurance_used_ratio{serial="A"}', values: '0.89x14'}
      - {series: 'distort_agent_drive_media_errors_total{serial="A"}', values: '3x4 4x9'}
    alert_rule_test:
      - {alertname: DistortDriveWarning, eval_time: 4m, exp_alerts: []}
      - {alertname: DistortDriveWorn, eval_time: 4m, exp_alerts: []}
      - alertname: DistortDriveWarning
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: critical, serial: A}
            exp_annotations:
              summary: Drive A has a critical warning.
              description: Condition Healthy of its NVMeDevice says which. kubectl distort evacuate empties it.
      - alertname: DistortDriveWorn
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning, serial: A}
            exp_annotations:
              summary: Drive A is nearly worn out, or has new media errors.
              description: Plan to replace it. kubectl distort evacuate empties it.

  - name: a pool loses a disk
    interval: 1m
    input_series:
      - {series: 'distort_manager_pool_degraded{node="s1",pool="tank"}', values: '0 0 1 1'}
    alert_rule_test:
      - {alertname: DistortPoolDegraded, eval_time: 1m, exp_alerts: []}
      - alertname: DistortPoolDegraded
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, node: s1, pool: tank}
            exp_annotations:
              summary: Pool tank of s1 has lost redundancy.
              description: Its volumes go on. zpool status on the node names the disk to replace.

  - name: a verification finds a difference in one of two volumes
    interval: 1m
    input_series:
      - {series: 'distort_manager_volume_different_bytes{volume="a",claim="app/data"}', values: '0 0 4096'}
      - {series: 'distort_manager_volume_different_bytes{volume="b",claim="app/logs"}', values: '0 0 0'}
    alert_rule_test:
      - {alertname: DistortReplicasDiffer, eval_time: 1m, exp_alerts: []}
      - alertname: DistortReplicasDiffer
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, claim: app/data}
            exp_annotations:
              summary: The replicas of claim app/data differ.
              description: One of them has wrong or unreadable data. kubectl distort repair shows where, and makes them equal.

  - name: a trim is no wait, unless its discards hang
    interval: 30s
    input_series:
      - {series: 'distort_csi_volume_blocked{instance="n",volume="trims"}', values: '0x20'}
      - {series: 'distort_csi_volume_requests_in_flight{instance="n",volume="trims"}', values: '1x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="trims",operation="write"}', values: '5x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="trims",operation="discard"}', values: '0+10x20'}
      # Linux before 6.3 counts the parts of a large discard when they begin, and their time when they end.
      - {series: 'distort_csi_volume_blocked{instance="n",volume="in-parts"}', values: '0x20'}
      - {series: 'distort_csi_volume_requests_in_flight{instance="n",volume="in-parts"}', values: '100-2x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="in-parts",operation="discard"}', values: '100x20'}
      - {series: 'distort_csi_volume_latency_seconds_total{instance="n",volume="in-parts",operation="discard"}', values: '0+60x20'}
      - {series: 'distort_csi_volume_blocked{instance="n",volume="hangs"}', values: '0x20'}
      - {series: 'distort_csi_volume_requests_in_flight{instance="n",volume="hangs"}', values: '1x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="hangs",operation="discard"}', values: '100x20'}
      - {series: 'distort_csi_volume_latency_seconds_total{instance="n",volume="hangs",operation="discard"}', values: '7x20'}
    alert_rule_test:
      - alertname: DistortVolumeIOWaits
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, volume: hangs}
            exp_annotations:
              summary: The I/O of hangs waits.
              description: kubectl distort top shows its node and its replicas, and kubectl distort explain says why.

  - name: the I/O of two volumes waits, beside a busy and an idle one
    interval: 30s
    input_series:
      - {series: 'distort_manager_volume_info{volume="hangs",claim="app/data"}', values: '1x20'}
      - {series: 'distort_csi_volume_blocked{instance="n",volume="hangs"}', values: '0x20'}
      - {series: 'distort_csi_volume_requests_in_flight{instance="n",volume="hangs"}', values: '2x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="hangs",operation="write"}', values: '0+10x8 80x11'}
      - {series: 'distort_csi_volume_blocked{instance="n",volume="pathless"}', values: '0x8 1x11'}
      - {series: 'distort_csi_volume_blocked{instance="n",volume="busy"}', values: '0x20'}
      - {series: 'distort_csi_volume_requests_in_flight{instance="n",volume="busy"}', values: '2x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="busy",operation="read"}', values: '0x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="busy",operation="write"}', values: '0+10x20'}
      - {series: 'distort_csi_volume_blocked{instance="n",volume="idle"}', values: '0x20'}
      - {series: 'distort_csi_volume_requests_in_flight{instance="n",volume="idle"}', values: '0x20'}
      - {series: 'distort_csi_volume_operations_total{instance="n",volume="idle",operation="write"}', values: '5x20'}
    alert_rule_test:
      - {alertname: DistortVolumeIOWaits, eval_time: 5m, exp_alerts: []}
      - alertname: DistortVolumeIOWaits
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, volume: hangs, claim: app/data}
            exp_annotations:
              summary: The I/O of app/data waits.
              description: kubectl distort top shows its node and its replicas, and kubectl distort explain says why.
          - exp_labels: {severity: critical, volume: pathless}
            exp_annotations:
              summary: The I/O of pathless waits.
              description: kubectl distort top shows its node and its replicas, and kubectl distort explain says why.
