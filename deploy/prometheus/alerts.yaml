# Alert rules for Polyreme. docs/monitoring.md says how Prometheus gets the metrics.
groups:
  - name: polyreme
    rules:
      - alert: PolyremeNodeDown
        expr: up{job=~".*polyreme.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          description: "Start it. With one more of three nodes down, the cluster takes no writes."
      # The other critical alerts need a node that answers. Give each cluster a job or a label of its own.
      - alert: PolyremeClusterDown
        expr: max without (instance, pod) (up{job=~".*polyreme.*"}) == 0 or absent(up{job=~".*polyreme.*"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of the cluster answers Prometheus."
          description: "Start the nodes. If they run, check Prometheus's token and its way to them."
      - alert: PolyremeNoLeader
        expr: polyreme_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader."
          description: "Start the nodes that are down, or mend the network. polyreme doctor says what is missing."
      - alert: PolyremeLeaderChanges
        expr: increase(polyreme_leader_changes_total[15m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees the leader change again and again."
          description: "Look for pauses of the machines, and for losses of the network."
      - alert: PolyremeNodeBehind
        expr: polyreme_apply_lag_seconds > 10
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} applies the log late."
          description: "Its disk or its processors are too slow for the writes."
      - alert: PolyremeNeedsAttention
        expr: polyreme_warnings > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a trouble that will do harm later."
          description: "polyreme doctor names it."
      - alert: PolyremeDiskFills
        expr: predict_linear(polyreme_disk_free_bytes[1h], 6 * 3600) < polyreme_disk_reserve_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within six hours."
          description: "Enlarge it, or drop data."
      - alert: PolyremeDiskFull
        expr: polyreme_disk_free_bytes < polyreme_disk_reserve_bytes
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full: writes that add data fail on all nodes."
          description: "Enlarge it, drop data, or stop that node."
      - alert: PolyremeSlowDisk
        expr: rate(polyreme_log_append_seconds_sum[5m]) / rate(polyreme_log_append_seconds_count[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes over 100 ms for a write of the log."
          description: "Move the data directory to a faster disk, or other programs away from it."
      - alert: PolyremeConnectionsNearLimit
        expr: polyreme_connections / polyreme_connections_max > 0.9
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon refuse clients."
          description: "Make the pools smaller, or spread them over the nodes."
      - alert: PolyremeUnknownOutcomes
        expr: increase(polyreme_proposals_unknown_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} were not told whether their writes took effect."
          description: "The node was cut off from the majority. pg_xact_status() tells the outcomes."
      - alert: PolyremeInternalErrors
        expr: sum by (instance) (increase(polyreme_errors_total{class=~"XX|58"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Statements on {{ $labels.instance }} fail by a fault of the server or its disk."
          description: "Its log has them."
      - alert: PolyremeApplyErrors
        expr: increase(polyreme_apply_errors_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has met an internal error while it applied the log."
          description: "The node goes on, but a transaction may have failed with XX000. Please report the error in its log."
      - alert: PolyremeDataHealed
        expr: increase(polyreme_heals_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} had damaged data, and has replaced them."
          description: "Have its disk and its memory looked at."
      - alert: PolyremeArchiveFails
        expr: polyreme_archive_failing == 1 or polyreme_archive_lag_seconds > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The archive is not sound, as {{ $labels.instance }} sees it."
          description: "A restore may fail, or lack the newest writes. polyreme backup status says why."
      - alert: PolyremeArchiveDamaged
        expr: polyreme_archive_damaged == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Objects of the archive are missing or altered, as {{ $labels.instance }} sees it."
          description: "polyreme backup status names the moments that cannot be restored."
      - alert: PolyremeArchiveGrows
        expr: polyreme_archive_expiry_failing == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Nothing in the archive expires, as {{ $labels.instance }} sees it."
          description: "The store refuses, or a clock is wrong. polyreme backup status says which."
      - alert: PolyremeArchiveCopyFails
        expr: polyreme_archive_copy_failing == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The copy of the archive does not follow it, as {{ $labels.instance }} sees it."
          description: "The archive itself goes on. polyreme backup status says why."
      - alert: PolyremeNoArchive
        expr: polyreme_archive_configured == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The cluster of {{ $labels.instance }} has no continuous archive."
          description: "No past moment can be restored. Set polyreme.archive."
      - alert: PolyremeCertificateExpires
        expr: polyreme_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within two weeks."
          description: "Replace its file, or rotate the CA of the cluster."
