# promtool test rules alerts_test.yaml: each alert is silent at first, and fires once its trouble has lasted.
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="polyreme",instance="a"}', values: '1 0x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeNodeDown}
      - eval_time: 9m
        alertname: PolyremeNodeDown
        exp_alerts:
          - exp_labels: {instance: a, severity: warning, job: polyreme}
            exp_annotations: {summary: "a does not answer.", description: "Start it. With one more of three nodes down, the cluster takes no writes."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_has_leader{instance="a"}', values: '1 0x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeNoLeader}
      - eval_time: 9m
        alertname: PolyremeNoLeader
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations: {summary: "a knows no leader.", description: "Start the nodes that are down, or mend the network. polyreme doctor says what is missing."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_leader_changes_total{instance="a"}', values: '0 0+2x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeLeaderChanges}
      - eval_time: 9m
        alertname: PolyremeLeaderChanges
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "a sees the leader change again and again.", description: "Look for pauses of the machines, and for losses of the network."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_apply_lag_seconds{instance="a"}', values: '0 30x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeNodeBehind}
      - eval_time: 9m
        alertname: PolyremeNodeBehind
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "a applies the log late.", description: "Its disk or its processors are too slow for the writes."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_warnings{instance="a"}', values: '0 1x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeNeedsAttention}
      - eval_time: 9m
        alertname: PolyremeNeedsAttention
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "a has a trouble that will do harm later.", description: "polyreme doctor names it."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_disk_free_bytes{instance="a"}', values: '9e9 9e9-1e8x9'}
      - {series: 'polyreme_disk_reserve_bytes{instance="a"}', values: '1e9x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeDiskFills}
      - eval_time: 9m
        alertname: PolyremeDiskFills
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "The disk of a will be full within six hours.", description: "Enlarge it, or drop data."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_disk_free_bytes{instance="a"}', values: '9e9 5e8x9'}
      - {series: 'polyreme_disk_reserve_bytes{instance="a"}', values: '1e9x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeDiskFull}
      - eval_time: 9m
        alertname: PolyremeDiskFull
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations: {summary: "The disk of a is full: writes that add data fail on all nodes.", description: "Enlarge it, drop data, or stop that node."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_log_append_seconds_sum{instance="a"}', values: '0 0+20x9'}
      - {series: 'polyreme_log_append_seconds_count{instance="a"}', values: '0 10+100x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeSlowDisk}
      - eval_time: 9m
        alertname: PolyremeSlowDisk
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "The disk of a takes over 100 ms for a write of the log.", description: "Move the data directory to a faster disk, or other programs away from it."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_connections{instance="a"}', values: '10 950x9'}
      - {series: 'polyreme_connections_max{instance="a"}', values: '1000x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeConnectionsNearLimit}
      - eval_time: 9m
        alertname: PolyremeConnectionsNearLimit
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "a will soon refuse clients.", description: "Make the pools smaller, or spread them over the nodes."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_proposals_unknown_total{instance="a"}', values: '0 0 1x8'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeUnknownOutcomes}
      - eval_time: 9m
        alertname: PolyremeUnknownOutcomes
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "Clients of a were not told whether their writes took effect.", description: "The node was cut off from the majority. pg_xact_status() tells the outcomes."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_errors_total{instance="a",class="XX",code="XX000"}', values: '0 0 1x8'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeInternalErrors}
      - eval_time: 9m
        alertname: PolyremeInternalErrors
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "Statements on a fail by a fault of the server or its disk.", description: "Its log has them."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_apply_errors_total{instance="a"}', values: '0 0 1x8'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeApplyErrors}
      - eval_time: 9m
        alertname: PolyremeApplyErrors
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: "a has met an internal error while it applied the log."
              description: "The node goes on, but a transaction may have failed with XX000. Please report the error in its log."
  - interval: 1m
    input_series:
      - {series: 'polyreme_heals_total{instance="a"}', values: '0 0 1x8'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeDataHealed}
      - eval_time: 9m
        alertname: PolyremeDataHealed
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "a had damaged data, and has replaced them.", description: "Have its disk and its memory looked at."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_archive_failing{instance="a"}', values: '0 1x9'}
      - {series: 'polyreme_archive_lag_seconds{instance="b"}', values: '30x4 31x5'}
      - {series: 'polyreme_archive_damaged{instance="a"}', values: '0 1x9'}
      - {series: 'polyreme_archive_expiry_failing{instance="a"}', values: '0 1x9'}
      - {series: 'polyreme_archive_copy_failing{instance="a"}', values: '0 1x9'}
      - {series: 'polyreme_archive_configured{instance="a"}', values: '1 0x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeArchiveFails}
      - {eval_time: 0m, alertname: PolyremeArchiveDamaged}
      - {eval_time: 0m, alertname: PolyremeArchiveGrows}
      - {eval_time: 0m, alertname: PolyremeNoArchive}
      - eval_time: 2m
        alertname: PolyremeArchiveFails
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations: {summary: "The archive is not sound, as a sees it.", description: "A restore may fail, or lack the newest writes. polyreme backup status says why."}
      - eval_time: 6m
        alertname: PolyremeArchiveFails
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations: {summary: "The archive is not sound, as a sees it.", description: "A restore may fail, or lack the newest writes. polyreme backup status says why."}
          - exp_labels: {instance: b, severity: critical}
            exp_annotations: {summary: "The archive is not sound, as b sees it.", description: "A restore may fail, or lack the newest writes. polyreme backup status says why."}
      - eval_time: 2m
        alertname: PolyremeArchiveDamaged
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "Objects of the archive are missing or altered, as a sees it.", description: "polyreme backup status names the moments that cannot be restored."}
      - eval_time: 2m
        alertname: PolyremeArchiveGrows
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "Nothing in the archive expires, as a sees it.", description: "The store refuses, or a clock is wrong. polyreme backup status says which."}
      - eval_time: 2m
        alertname: PolyremeArchiveCopyFails
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "The copy of the archive does not follow it, as a sees it.", description: "The archive itself goes on. polyreme backup status says why."}
      - eval_time: 2m
        alertname: PolyremeNoArchive
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "The cluster of a has no continuous archive.", description: "No past moment can be restored. Set polyreme.archive."}
  - interval: 1m
    input_series:
      - {series: 'polyreme_certificate_expiry_timestamp_seconds{instance="a"}', values: '9e9 1e5x9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: PolyremeCertificateExpires}
      - eval_time: 9m
        alertname: PolyremeCertificateExpires
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations: {summary: "A certificate of a expires within two weeks.", description: "Replace its file, or rotate the CA of the cluster."}
  - interval: 1m
    input_series:
      - {series: 'up{job="polyreme",cluster="shop",instance="a"}', values: '1 0x9'}
      - {series: 'up{job="polyreme",cluster="shop",instance="b"}', values: '1x4 0x5'}
      - {series: 'up{job="polyreme",cluster="other",instance="c"}', values: '1x9'}
    alert_rule_test:
      - {eval_time: 4m, alertname: PolyremeClusterDown}
      - eval_time: 9m
        alertname: PolyremeClusterDown
        exp_alerts:
          - exp_labels: {cluster: shop, job: polyreme, severity: critical}
            exp_annotations: &down {summary: "No node of the cluster answers Prometheus.", description: "Start the nodes. If they run, check Prometheus's token and its way to them."}
      - eval_time: 20m # Service discovery has dropped all targets.
        alertname: PolyremeClusterDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: *down
