# Alert rules for Prometheus; see monitoring.md. They expect one job for each cluster, with a name that begins with "concordat".
groups:
  - name: concordat
    rules:
      - alert: ConcordatNodeDown
        expr: up{job=~"concordat.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. Read its log and start it; the cluster tolerates fewer faults."

      - alert: ConcordatAllNodesDown
        expr: max by (job) (up{job=~"concordat.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} answers. Check the nodes, and the network of Prometheus."

      - alert: ConcordatNoReadyLeader
        expr: max by (job, group) (concordat_leader * concordat_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Group {{ $labels.group }} has no ready leader, so commands fail. Start the members that are down."

      - alert: ConcordatMemberNotReady
        expr: concordat_condition{condition=~"no-quorum|behind|recovery|joining|removed"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is not ready in group {{ $labels.group }}: {{ $labels.condition }}."

      - alert: ConcordatMemberBroken
        expr: concordat_condition{condition=~"disk-full|states-differ|machine-blocked|failed"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} reports {{ $labels.condition }} in group {{ $labels.group }}. Read its log."

      # A repair often ends between two scrapes.
      - alert: ConcordatStateDiffered
        expr: delta(concordat_differed_index[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The state of node {{ $labels.node }} has differed from a quorum in group {{ $labels.group }}. Read its log."

      - alert: ConcordatByzantineMember
        expr: concordat_byzantine_reports_total > 0
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} has seen contradicting messages of a member. Run concordat evidence."

      - alert: ConcordatFrequentLeaderChanges
        expr: max by (job, group) (changes(concordat_term[15m])) > 4
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} changes its leader often. Disks or links are too slow for its timeouts."

      - alert: ConcordatDiskLow
        expr: concordat_disk_free_bytes < 2 * concordat_disk_reserve_bytes
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} has less than twice disk.reserve free. Free space on its disk."

      - alert: ConcordatDiskFillsUp
        expr: predict_linear(concordat_disk_free_bytes[1h], 4 * 3600) < concordat_disk_reserve_bytes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "At this rate, node {{ $labels.node }} reaches disk.reserve within four hours."

      - alert: ConcordatSlowDisk
        expr: histogram_quantile(0.99, rate(concordat_sync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in 100 synced writes of node {{ $labels.node }} takes more than 250 ms."

      - alert: ConcordatOverloaded
        expr: sum by (job, group) (rate(concordat_refused_busy_total[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} keeps answering BUSY. Lower the load, or raise its limits."
