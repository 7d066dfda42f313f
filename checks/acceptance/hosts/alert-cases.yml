# For promtool test rules: each rule is silent in one case and fires in another. A value lasts a minute.
rule_files: [../../docs/operate/alerts.yml]
tests:
  # A node that restarts within a minute is no alert; one that stays down is.
  - interval: 1m
    input_series:
      - {series: 'up{job="concordat",instance="a"}', values: 1 0 1 0x9}
      - {series: 'up{job="concordat",instance="b"}', values: 1x6 0x5}
      - {series: 'up{job="other",instance="c"}', values: 0x12}
    alert_rule_test:
      - {alertname: ConcordatNodeDown, eval_time: 2m}
      - alertname: ConcordatNodeDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: concordat, instance: a, severity: warning}
            exp_annotations: {summary: "a does not answer. Read its log and start it; the cluster tolerates fewer faults."}
      - {alertname: ConcordatAllNodesDown, eval_time: 5m}
      - alertname: ConcordatAllNodesDown
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: concordat, severity: critical}
            exp_annotations: {summary: "No node of concordat answers. Check the nodes, and the network of Prometheus."}
  # A change of leader is no alert. A primary without a quorum is one.
  - interval: 1m
    input_series:
      - {series: 'concordat_leader{job="concordat",node="1",group="main"}', values: 1 1 0x9}
      - {series: 'concordat_leader{job="concordat",node="2",group="main"}', values: 0 0 1x9}
      - {series: 'concordat_ready{job="concordat",node="1",group="main"}', values: 1x11}
      - {series: 'concordat_ready{job="concordat",node="2",group="main"}', values: 1x4 0x6}
    alert_rule_test:
      - {alertname: ConcordatNoReadyLeader, eval_time: 4m}
      - alertname: ConcordatNoReadyLeader
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: concordat, group: main, severity: critical}
            exp_annotations: {summary: "Group main has no ready leader, so commands fail. Start the members that are down."}
  # A member with a damaged state stays ready, so no other rule reports it.
  - interval: 1m
    input_series:
      - {series: 'concordat_state_damaged{job="concordat",node="1",group="hall"}', values: 0 0 1 1}
    alert_rule_test:
      - {alertname: ConcordatStateDamaged, eval_time: 1m}
      - alertname: ConcordatStateDamaged
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", group: hall, severity: critical}
            exp_annotations: {summary: "The state of group hall has changed in memory, so it gets no snapshot, and its log grows. Read the log of node 1 before you restart it."}
  # A timer that fails once is a warning that ends. One that keeps failing is critical.
  - interval: 1m
    input_series:
      - {series: 'concordat_failed_calls_total{job="concordat",node="1",group="jobs"}', values: 0 0 1x13 60+60x4}
      - {series: 'concordat_timers_overdue_seconds{job="concordat",node="1",group="jobs"}', values: 0 0 1 0x12 60+60x4}
    alert_rule_test:
      - {alertname: ConcordatTimersOverdue, eval_time: 3m}
      - alertname: ConcordatMachineCallsFail
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: concordat, group: jobs, severity: warning}
            exp_annotations: {summary: "The state machine of group jobs has thrown an exception. Run concordat status, and read a member's log."}
      - {alertname: ConcordatMachineCallsFail, eval_time: 14m}
      - alertname: ConcordatTimersOverdue
        eval_time: 18m
        exp_alerts:
          - exp_labels: {job: concordat, group: jobs, severity: critical}
            exp_annotations: {summary: "A failure of its state machine holds up all timers of group jobs. Read a member's log, and deploy a fix as a new version."}
  # A clock may be off in either direction. The usual latency, and an offset that soon ends, are no alarm.
  - interval: 1m
    input_series:
      - {series: 'concordat_clock_offset_seconds{job="concordat",node="1"}', values: -0.3 3600 0x3 -3600x5}
    alert_rule_test:
      - {alertname: ConcordatClocksDiffer, eval_time: 4m}
      - alertname: ConcordatClocksDiffer
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "The clock of node 1 differs from the cluster's date. Correct it."}
  # One failure of a leader's task is no alarm.
  - interval: 1m
    input_series:
      - {series: 'concordat_leader_task_failures_total{job="concordat",node="1",group="jobs"}', values: 0 1x10 3+2x4}
    alert_rule_test:
      - {alertname: ConcordatLeaderTaskFails, eval_time: 5m}
      - alertname: ConcordatLeaderTaskFails
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: concordat, group: jobs, severity: warning}
            exp_annotations: {summary: "A leader's task of group jobs keeps failing. Read the leader's log."}
  # Catching up gets five minutes, a full disk does not.
  - interval: 1m
    input_series:
      - {series: 'concordat_condition{job="concordat",node="1",group="main",condition="behind"}', values: 1x9}
      - {series: 'concordat_condition{job="concordat",node="2",group="main",condition="disk-full"}', values: 0 0 1x7}
      - {series: 'concordat_condition{job="concordat",node="3",group="main",condition="joining"}', values: 1x9}
    alert_rule_test:
      - {alertname: ConcordatMemberNotReady, eval_time: 4m}
      - alertname: ConcordatMemberNotReady
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", group: main, condition: behind, severity: warning}
            exp_annotations: {summary: "Node 1 is not ready in group main: behind."}
          - exp_labels: {job: concordat, node: "3", group: main, condition: joining, severity: warning}
            exp_annotations: {summary: "Node 3 is not ready in group main: joining."}
      - {alertname: ConcordatMemberBroken, eval_time: 1m}
      - alertname: ConcordatMemberBroken
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: concordat, node: "2", group: main, condition: disk-full, severity: critical}
            exp_annotations: {summary: "Node 2 reports disk-full in group main. Read its log."}
  - interval: 1m
    input_series:
      - {series: 'concordat_condition{job="concordat",node="1",group="main",condition="other-log"}', values: 0 0 1x7}
    alert_rule_test:
      - {alertname: ConcordatMemberWarns, eval_time: 1m}
      - alertname: ConcordatMemberWarns
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", group: main, condition: other-log, severity: warning}
            exp_annotations: {summary: "Node 1 reports other-log in group main. Read its log."}
  # Node 4 is a learner: it is neither missed while it is behind, nor a spare while it is ready.
  - interval: 1m
    input_series:
      - {series: 'concordat_quorum{job="concordat",node="1"}', values: 2x12}
      - {series: 'concordat_voter{job="concordat",node="1"}', values: 1x12}
      - {series: 'concordat_voter{job="concordat",node="2"}', values: 1x12}
      - {series: 'concordat_voter{job="concordat",node="3"}', values: 1x12}
      - {series: 'concordat_voter{job="concordat",node="4"}', values: 0x12}
      - {series: 'concordat_ready{job="concordat",node="1",group="main"}', values: 1x12}
      - {series: 'concordat_ready{job="concordat",node="2",group="main"}', values: 1x12}
      - {series: 'concordat_ready{job="concordat",node="3",group="main"}', values: 0x8 1x3}
      - {series: 'concordat_ready{job="concordat",node="4",group="main"}', values: 0x4 1x7}
      - {series: 'concordat_condition{job="concordat",node="3",group="main",condition="behind"}', values: 0x4 1x3 0x3}
      - {series: 'concordat_condition{job="concordat",node="4",group="main",condition="behind"}', values: 1x4 0x7}
    promql_expr_test:
      - expr: concordat:spare_voters
        eval_time: 10m
        exp_samples:
          - {labels: 'concordat:spare_voters{job="concordat",group="main"}', value: 1}
    alert_rule_test:
      - {alertname: ConcordatNoRedundancy, eval_time: 4m}
      - {alertname: ConcordatNoRedundancy, eval_time: 6m}
      - alertname: ConcordatNoRedundancy
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: concordat, group: main, severity: warning}
            exp_annotations:
              summary: "Group main has no spare voter, because one is behind. Stop no other voter; lower the load or repair what is slow."
      - {alertname: ConcordatNoRedundancy, eval_time: 10m}
  # A member that has repaired itself between two scrapes.
  - interval: 1m
    input_series:
      - {series: 'concordat_differed_index{job="concordat",node="3",group="main"}', values: 0 0 446}
    alert_rule_test:
      - {alertname: ConcordatStateDiffered, eval_time: 1m}
      - alertname: ConcordatStateDiffered
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: concordat, node: "3", group: main, severity: critical}
            exp_annotations: {summary: "The state of node 3 has differed from a quorum in group main. Read its log."}
  # One report is enough.
  - interval: 1m
    input_series:
      - {series: 'concordat_byzantine_reports_total{job="concordat",node="1",group="main"}', values: 0 0 1}
    alert_rule_test:
      - {alertname: ConcordatByzantineMember, eval_time: 1m}
      - alertname: ConcordatByzantineMember
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", group: main, severity: critical}
            exp_annotations: {summary: "Node 1 has received contradictory messages from a member. Run concordat evidence ls."}
  # The elections of a rolling restart are no alert.
  - interval: 1m
    input_series:
      - {series: 'concordat_term{job="concordat",node="1",group="main"}', values: 1 2 3 4x20 5+1x9}
    alert_rule_test:
      - {alertname: ConcordatFrequentLeaderChanges, eval_time: 10m}
      - alertname: ConcordatFrequentLeaderChanges
        eval_time: 32m
        exp_alerts:
          - exp_labels: {job: concordat, group: main, severity: warning}
            exp_annotations: {summary: "Group main changes its leader often. Disks or links are too slow for its timeouts."}
  # Rotation is no alert, but more changes than it explains are one.
  - interval: 1m
    input_series:
      - {series: 'concordat_term{job="concordat",node="1",group="main"}', values: 0+12x20}
      - {series: 'concordat_rotation_seconds{job="concordat",node="1",group="main"}', values: 5x20}
      - {series: 'concordat_term{job="concordat",node="1",group="hourly"}', values: 0+1x20}
      - {series: 'concordat_rotation_seconds{job="concordat",node="1",group="hourly"}', values: 3600x20}
      - {series: 'concordat_term{job="concordat",node="1",group="exempt"}', values: 0+1x20}
      - {series: 'concordat_rotation_seconds{job="concordat",node="1",group="exempt"}', values: 0+0x20}
    alert_rule_test:
      - alertname: ConcordatFrequentLeaderChanges
        eval_time: 18m
        exp_alerts:
          - exp_labels: {job: concordat, group: hourly, severity: warning}
            exp_annotations: {summary: "Group hourly changes its leader often. Disks or links are too slow for its timeouts."}
          - exp_labels: {job: concordat, group: exempt, severity: warning}
            exp_annotations: {summary: "Group exempt changes its leader often. Disks or links are too slow for its timeouts."}
  # A disk that is steady for an hour, and then fills.
  - interval: 1m
    input_series:
      - {series: 'concordat_disk_free_bytes{job="concordat",node="1"}', values: 1000x60 1000-10x90}
      - {series: 'concordat_disk_reserve_bytes{job="concordat",node="1"}', values: 100x151}
    alert_rule_test:
      - {alertname: ConcordatDiskFillsUp, eval_time: 60m}
      - alertname: ConcordatDiskFillsUp
        eval_time: 130m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "At this rate, node 1 reaches disk.reserve within four hours."}
      - {alertname: ConcordatDiskLow, eval_time: 130m}
      - alertname: ConcordatDiskLow
        eval_time: 145m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "Node 1 has less than twice disk.reserve free. Free space on its disk."}
  # The volume of a store fills, and commands would be refused from minute 30 on. The other group is in the heap.
  - interval: 1m
    input_series:
      - {series: 'concordat_store_spare_bytes{job="concordat",node="1",group="bank"}', values: 400-10x30}
      - {series: 'concordat_store_spare_bytes{job="concordat",node="1",group="main"}', values: NaN+0x30}
      - {series: 'concordat_disk_reserve_bytes{job="concordat",node="1"}', values: 100x31}
    alert_rule_test:
      - {alertname: ConcordatStoreLow, eval_time: 20m}
      - alertname: ConcordatStoreLow
        eval_time: 23m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "Node 1 will soon refuse commands for a machine on disk. Enlarge the volume of its stores."}
  # The same in a group of one, which has no reserve.
  - interval: 1m
    input_series:
      - {series: 'concordat_store_spare_bytes{job="concordat",node="1",group="bank"}', values: 1000000000x20 100000000x10}
    alert_rule_test:
      - {alertname: ConcordatStoreLow, eval_time: 20m}
      - alertname: ConcordatStoreLow
        eval_time: 23m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "Node 1 will soon refuse commands for a machine on disk. Enlarge the volume of its stores."}
  # From minute 20 on, half of the writes are slow.
  - interval: 1m
    input_series:
      - {series: 'concordat_sync_duration_seconds_bucket{job="concordat",node="1",le="0.25"}', values: 0+100x20 2050+50x20}
      - {series: 'concordat_sync_duration_seconds_bucket{job="concordat",node="1",le="0.5"}', values: 0+100x41}
      - {series: 'concordat_sync_duration_seconds_bucket{job="concordat",node="1",le="+Inf"}', values: 0+100x41}
    alert_rule_test:
      - {alertname: ConcordatSlowDisk, eval_time: 20m}
      - alertname: ConcordatSlowDisk
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "One in 100 synced writes of node 1 takes more than 250 ms."}
  # A state grows by a hundredth of its limit each minute.
  - interval: 1m
    input_series:
      - {series: 'concordat_state_used_ratio{job="concordat",node="1",group="ledger"}', values: 0.7+0.01x20}
    alert_rule_test:
      - {alertname: ConcordatStateNearlyFull, eval_time: 9m}
      - alertname: ConcordatStateNearlyFull
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: concordat, group: ledger, severity: warning}
            exp_annotations: {summary: "Group ledger is near a limit of its state. Run concordat status, which names the limit."}
  # The etcd store does the same.
  - interval: 1m
    input_series:
      - {series: 'concordat_machine{job="concordat",node="1",group="main",figure="etcd.bytes"}', values: 70+1x20}
      - {series: 'concordat_machine{job="concordat",node="1",group="main",figure="etcd.quota-bytes"}', values: 100+0x20}
    alert_rule_test:
      - {alertname: ConcordatEtcdNearlyFull, eval_time: 9m}
      - alertname: ConcordatEtcdNearlyFull
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: concordat, severity: warning}
            exp_annotations: {summary: "The etcd store is near its quota. Delete keys, compact the history, or raise etcd.quota."}
  # One write is slow, and a later one hangs.
  - interval: 1m
    input_series:
      - {series: 'concordat_sync_wait_seconds{job="concordat",node="1"}', values: 0 2 0 30 90}
    alert_rule_test:
      - {alertname: ConcordatSyncHangs, eval_time: 1m}
      - alertname: ConcordatSyncHangs
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "A synced write of node 1 hangs. Check its disk."}
  # One burst of BUSY is no alert.
  - interval: 1m
    input_series:
      - {series: 'concordat_refused_busy_total{job="concordat",node="1",group="main"}', values: 0 9000x19 9000+600x20}
    alert_rule_test:
      - {alertname: ConcordatOverloaded, eval_time: 12m}
      - alertname: ConcordatOverloaded
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: concordat, group: main, severity: warning}
            exp_annotations: {summary: "Group main is overloaded or slow, so clients may get BUSY. Lower the load, or repair what is slow."}
  # Only clients refuse commands. Neither a distant group, an idle one nor a single slow member is overloaded.
  - interval: 1m
    input_series:
      - {series: 'concordat_request_seconds_sum{job="concordat",node="1",group="queued"}', values: 0+540x20}
      - {series: 'concordat_request_seconds_count{job="concordat",node="1",group="queued"}', values: 0+600x20}
      - {series: 'concordat_request_seconds_sum{job="concordat",node="1",group="distant"}', values: 0+300x20}
      - {series: 'concordat_request_seconds_count{job="concordat",node="1",group="distant"}', values: 0+600x20}
      - {series: 'concordat_request_seconds_sum{job="concordat",node="1",group="idle"}', values: 0+0x20}
      - {series: 'concordat_request_seconds_count{job="concordat",node="1",group="idle"}', values: 0+0x20}
      - {series: 'concordat_apply_seconds_sum{job="concordat",node="1",group="executing"}', values: 0+58x20}
      - {series: 'concordat_apply_seconds_sum{job="concordat",node="1",group="distant"}', values: 0+58x20}
      - {series: 'concordat_apply_seconds_sum{job="concordat",node="2",group="distant"}', values: 0+9x20}
    alert_rule_test:
      - alertname: ConcordatOverloaded
        eval_time: 18m
        exp_alerts:
          - exp_labels: {job: concordat, group: queued, severity: warning}
            exp_annotations: {summary: "Group queued is overloaded or slow, so clients may get BUSY. Lower the load, or repair what is slow."}
          - exp_labels: {job: concordat, group: executing, severity: warning}
            exp_annotations: {summary: "Group executing is overloaded or slow, so clients may get BUSY. Lower the load, or repair what is slow."}
  # Pods vanish: one for a restart, then for good, then all. The other cluster has shrunk on purpose.
  - interval: 1m
    input_series:
      - {series: 'up{job="concordat",instance="a"}', values: 1x14 stale}
      - {series: 'up{job="concordat",instance="b"}', values: 1x14 stale}
      - {series: 'up{job="concordat",instance="c"}', values: 1 1 stale 1 1 1 stale}
      - {series: 'concordat_voters{job="concordat",instance="a"}', values: 3x14 stale}
      - {series: 'up{job="concordat-small",instance="d"}', values: 1x20}
      - {series: 'up{job="concordat-small",instance="e"}', values: 1 1 1 stale}
      - {series: 'concordat_voters{job="concordat-small",instance="d"}', values: 2 2 1x18}
    alert_rule_test:
      - {alertname: ConcordatNodeMissing, eval_time: 5m}
      - alertname: ConcordatNodeMissing
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: concordat, severity: warning}
            exp_annotations: {summary: "concordat has fewer targets than voters. Find the missing pod; the cluster tolerates fewer faults."}
      - {alertname: ConcordatAllNodesMissing, eval_time: 12m}
      - alertname: ConcordatAllNodesMissing
        eval_time: 18m
        exp_alerts:
          - exp_labels: {job: concordat, severity: critical}
            exp_annotations: {summary: "Prometheus finds no node of concordat. Check the pods, and the service discovery."}
  # No node was ever found.
  - interval: 1m
    input_series:
      - {series: 'up{job="other",instance="a"}', values: 1x5}
    alert_rule_test:
      - alertname: ConcordatAllNodesMissing
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "Prometheus finds no node of any cluster. Check the pods, and the service discovery."}
  # A link stays down, in a job with a label `node` of its own.
  - interval: 1m
    input_series:
      - {series: 'concordat_voters{job="concordat",node="worker-7",exported_node="2"}', values: 3x20}
      - {series: 'concordat_connected_voters{job="concordat",node="worker-7",exported_node="2"}', values: 3 2 3 2x17}
    alert_rule_test:
      - {alertname: ConcordatVoterUnreachable, eval_time: 11m}
      - alertname: ConcordatVoterUnreachable
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: concordat, node: worker-7, exported_node: "2", severity: warning}
            exp_annotations: {summary: "Node 2 has no connection to a voter. Its log names that member."}
  - interval: 1m
    input_series:
      - {series: 'concordat_certificate_renewal_overdue{job="concordat",node="1"}', values: 0 0 1 1}
    alert_rule_test:
      - {alertname: ConcordatCertificateRenewalOverdue, eval_time: 1m}
      - alertname: ConcordatCertificateRenewalOverdue
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: warning}
            exp_annotations: {summary: "A certificate of node 1 expires soon. Run concordat status, and renew it."}
  - interval: 1m
    input_series:
      - {series: 'concordat_certificate_expired{job="concordat",node="1"}', values: 0 0 1 1}
    alert_rule_test:
      - {alertname: ConcordatCertificateExpired, eval_time: 1m}
      - alertname: ConcordatCertificateExpired
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", severity: critical}
            exp_annotations: {summary: "A certificate of node 1 has expired, so new connections fail. Renew it before any restart."}
  # A history with an old gap gets a second one.
  - interval: 1m
    input_series:
      - {series: 'concordat_history_gaps{job="concordat",node="1",group="bank"}', values: 1x4 2x400}
    alert_rule_test:
      - {alertname: ConcordatHistoryGap, eval_time: 4m}
      - alertname: ConcordatHistoryGap
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: concordat, node: "1", group: bank, severity: warning}
            exp_annotations: {summary: "The history of node 1 has a new gap in group bank. Check its disk, and take a backup."}
      - {alertname: ConcordatHistoryGap, eval_time: 370m}
  # Three pods move. Members 1 and 2 return with a new gap, and member 3 with its old one.
  - interval: 1m
    input_series:
      - {series: 'concordat_history_gaps{job="concordat",instance="a",node="1",group="bank"}', values: 0x10 stale}
      - {series: 'concordat_history_gaps{job="concordat",instance="b",node="1",group="bank"}', values: _x15 1x30}
      - {series: 'concordat_history_gaps{job="concordat",instance="c",node="x",exported_node="2",group="bank"}', values: 0x10 stale}
      - {series: 'concordat_history_gaps{job="concordat",instance="d",node="y",exported_node="2",group="bank"}', values: _x15 1x30}
      - {series: 'concordat_history_gaps{job="concordat",instance="e",node="y",exported_node="3",group="bank"}', values: 1x10 stale}
      - {series: 'concordat_history_gaps{job="concordat",instance="f",node="x",exported_node="3",group="bank"}', values: _x15 1x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ConcordatHistoryGap",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="b"}', value: 1}, {labels: '{instance="d"}', value: 1}]
  # The relay of "stuck" hangs while a member is cut off, and that of "slow" delivers a tenth. "busy" keeps up, although one of its members stands still.
  # "quiet" is often empty, and "idle" always. "batches" delivers every six minutes.
  - interval: 1m
    input_series:
      - {series: 'concordat_machine{job="concordat",node="1",group="stuck",figure="outbox.mail.oldest"}', values: 0x4 7x30}
      - {series: 'concordat_machine{job="concordat",node="1",group="stuck",figure="outbox.mail.waiting"}', values: 0x4 1x30}
      - {series: 'concordat_machine{job="concordat",node="2",group="stuck",figure="outbox.mail.waiting"}', values: 0x35}
      - {series: 'concordat_ready{job="concordat",node="2",group="stuck"}', values: 0x35}
      - {series: 'concordat_machine{job="concordat",node="1",group="slow",figure="outbox.mail.oldest"}', values: 1+100x35}
      - {series: 'concordat_machine{job="concordat",node="1",group="slow",figure="outbox.mail.waiting"}', values: 1+900x35}
      - {series: 'concordat_machine{job="concordat",node="1",group="busy",figure="outbox.mail.oldest"}', values: 1+600000x35}
      - {series: 'concordat_machine{job="concordat",node="1",group="busy",figure="outbox.mail.waiting"}', values: 20000x35}
      - {series: 'concordat_machine{job="concordat",node="2",group="busy",figure="outbox.mail.oldest"}', values: 1x35}
      - {series: 'concordat_machine{job="concordat",node="2",group="busy",figure="outbox.mail.waiting"}', values: 20000x35}
      - {series: 'concordat_machine{job="concordat",node="1",group="quiet",figure="outbox.mail.oldest"}', values: 0x8 1 0x8 2 0x15}
      - {series: 'concordat_machine{job="concordat",node="1",group="quiet",figure="outbox.mail.waiting"}', values: 0x8 1 0x8 1 0x15}
      - {series: 'concordat_machine{job="concordat",node="1",group="batches",figure="outbox.mail.oldest"}', values: 1x5 501x5 1001x5 1501x5 2001x5 2501x5}
      - {series: 'concordat_machine{job="concordat",node="1",group="batches",figure="outbox.mail.waiting"}', values: 1000+1117x35}
      - {series: 'concordat_machine{job="concordat",node="1",group="idle",figure="outbox.mail.oldest"}', values: 0x35}
      - {series: 'concordat_machine{job="concordat",node="1",group="idle",figure="outbox.mail.waiting"}', values: 0x35}
    alert_rule_test:
      - {alertname: ConcordatOutboxStuck, eval_time: 8m}
      - alertname: ConcordatOutboxStuck
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: concordat, group: stuck, outbox: mail, severity: critical}
            exp_annotations: {summary: "No message leaves the outbox mail of group stuck. Check its receiver, the leader's log, and that every member or party starts its relay."}
      - {alertname: ConcordatOutboxBehind, eval_time: 9m}
      - alertname: ConcordatOutboxBehind
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: concordat, group: slow, outbox: mail, severity: warning}
            exp_annotations: {summary: "The outbox mail of group slow holds more than its relay delivers in five minutes. Let the receiver take batches, or lower the load."}
          - exp_labels: {job: concordat, group: stuck, outbox: mail, severity: warning}
            exp_annotations: {summary: "The outbox mail of group stuck holds more than its relay delivers in five minutes. Let the receiver take batches, or lower the load."}
          - exp_labels: {job: concordat, group: batches, outbox: mail, severity: warning}
            exp_annotations: {summary: "The outbox mail of group batches holds more than its relay delivers in five minutes. Let the receiver take batches, or lower the load."}

  # Queries fill the thread of the leader alone.
  - interval: 1m
    input_series:
      - {series: 'concordat_executing_seconds_total{job="concordat",node="1",group="shop"}', values: 0+57x30}
      - {series: 'concordat_executing_seconds_total{job="concordat",node="2",group="shop"}', values: 0+1x30}
      - {series: 'concordat_executing_seconds_total{job="concordat",node="2",group="catching-up"}', values: 0+60x30}
      - {series: 'concordat_ready{job="concordat",node="1",group="shop"}', values: 1+0x30}
      - {series: 'concordat_ready{job="concordat",node="2",group="shop"}', values: 1+0x30}
      - {series: 'concordat_ready{job="concordat",node="2",group="catching-up"}', values: 0+0x30}
      - {series: 'concordat_apply_seconds_sum{job="concordat",node="1",group="shop"}', values: 0+0.3x30}
      - {series: 'concordat_request_seconds_sum{job="concordat",node="1",group="shop"}', values: 0+669x30}
      - {series: 'concordat_request_seconds_count{job="concordat",node="1",group="shop"}', values: 0+3000x30}
    alert_rule_test:
      - {alertname: ConcordatOverloaded, eval_time: 25m}
      - {alertname: ConcordatMachineBusy, eval_time: 9m}
      - alertname: ConcordatMachineBusy
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: concordat, group: shop, severity: warning}
            exp_annotations: {summary: "The state machine of group shop is nearly saturated. The status page names the busiest calls."}
