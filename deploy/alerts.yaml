# Alert rules for Prometheus. Each runbook names the section of the manual that says what to do.
# The severity critical means that messages are refused or stuck, or soon may be, or that nothing watches them. A warning can wait for the morning.
# The nodes judge, and the rules only show the result. Each rule names its rows of docs/rules/why.md#causes.
# max_over_time bridges a failed scrape or a change of leader, which would otherwise restart the time in `for`.
groups:
  - name: chasqui
    rules:
      - alert: ChasquiNodeDoesNotServe
        expr: up{job="chasqui"} == 0 or chasqui_ready == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is down, is not ready, or refuses the token of Prometheus. The Targets page in Prometheus says which.'
          causes: node_down node_cut_off node_stopped
          runbook: docs/troubleshooting.md#node-down
      - alert: ChasquiNodeHasVanished
        # Service discovery drops the target of a machine or pod that is gone. Its series up then ends without ever being 0.
        expr: max_over_time(up{job="chasqui"}[1h]) unless up{job="chasqui"}
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is no longer a target of Prometheus. If you have removed it on purpose, this alert ends within an hour.'
          causes: none, because only Prometheus knows its targets
          runbook: docs/troubleshooting.md#prometheus-sees-too-little
      - alert: ChasquiIsNotWatched
        expr: absent(up{job="chasqui"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus has no target in the job chasqui, so no other alert can fire.'
          causes: none, because only Prometheus knows its targets
          runbook: docs/troubleshooting.md#prometheus-sees-too-little
      - alert: ChasquiScrapeHasNoToken
        # A token that has expired or was revoked fails the scrape instead, and fires ChasquiNodeDoesNotServe.
        expr: chasqui_scrape_has_token == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus scrapes {{ $labels.instance }} without a token, so many alerts cannot fire, and none names a queue.'
          causes: none, because it is about the token of Prometheus
          runbook: docs/troubleshooting.md#prometheus-sees-too-little
      - alert: ChasquiQueuesAreHidden
        expr: sum(chasqui_queue_messages{kind="private"}) > 0 or sum(chasqui_queue_consumers{kind="private"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus may not see some queues that are in use, so alerts cannot name them. Its token is missing or too narrow.'
          causes: none, because it is about the token of Prometheus
          runbook: docs/troubleshooting.md#prometheus-sees-too-little
      - alert: ChasquiLinkIsBroken
        expr: chasqui_broken_links > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot reach a node that runs. chasqui cluster status names the link.'
          causes: link_broken
          runbook: docs/troubleshooting.md#a-link-is-broken
      # Each node reports the unhealthy nodes of the whole cluster, so these alerts also fire while one cannot be scraped.
      - alert: ChasquiStoreHangs
        expr: max by (node) (chasqui_sick_nodes{problem="store_hung"})
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The store of {{ $labels.node }} hangs, or refuses writes. Check its disk or database server.'
          causes: store_hung
          runbook: docs/troubleshooting.md#the-store-is-slow-or-away
      - alert: ChasquiStoreIsSlow
        expr: max by (node) (chasqui_sick_nodes{problem="store_slow"})
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The store of {{ $labels.node }} is slow. Check its disk or database server.'
          causes: store_slow
          runbook: docs/troubleshooting.md#the-store-is-slow-or-away
      - alert: ChasquiNodeKeepsPausing
        expr: max by (node) (chasqui_sick_nodes{problem="node_pauses"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} keeps pausing. Check its machine for swapping, a CPU limit or an overloaded host.'
          causes: node_pauses
          runbook: docs/troubleshooting.md#a-node-keeps-pausing
      - alert: ChasquiLinkComesAndGoes
        expr: max by (node, peer) (chasqui_sick_nodes{problem="link_flaps"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The network from {{ $labels.node }} to {{ $labels.peer }} comes and goes.'
          causes: link_flaps
          runbook: docs/troubleshooting.md#a-link-comes-and-goes
      - alert: ChasquiClockIsWrong
        expr: max by (node) (chasqui_sick_nodes{problem="clock_wrong"})
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.node }} differs from that of most nodes.'
          causes: clock_wrong
          runbook: docs/troubleshooting.md#the-clock-is-wrong
      - alert: ChasquiClocksDiffer
        expr: max by (node, peer) (chasqui_sick_nodes{problem="clocks_differ"})
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.node }} differs from that of {{ $labels.peer }}, and no time has a majority.'
          causes: clocks_differ
          runbook: docs/troubleshooting.md#the-clock-is-wrong
      - alert: ChasquiReplicaDiverged
        expr: max by (node) (max_over_time(chasqui_broker_trouble{cause="replica_diverged"}[1m]))
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.node }} has confirmed messages that a leader lacks, because another store has gone back. Delete nothing on it.'
          causes: replica_diverged
          runbook: docs/troubleshooting.md#a-store-has-gone-back
      - alert: ChasquiRefusesSends
        expr: sum by (lack) (chasqui_partitions_refusing_sends) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions refuse sends. What they lack: {{ $labels.lack }}.'
          causes: no_leader not_enough_copies
          runbook: docs/troubleshooting.md#sends-are-refused
      - alert: ChasquiQueueNotConsumed
        expr: max by (kind, name) (max_over_time(chasqui_queue_trouble{cause="no_consumers"}[1m]))
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: 'The {{ $labels.kind }} {{ $labels.name }} has no consumers, and its messages wait longer than --late-after allows.'
          causes: no_consumers
          runbook: docs/troubleshooting.md#messages-are-not-consumed
      - alert: ChasquiQueueIsLate
        expr: max by (kind, name) (max_over_time(chasqui_queue_late[1m])) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The {{ $labels.kind }} {{ $labels.name }} is late: messages wait longer than --late-after allows. chasqui why names the cause.'
          causes: falling_behind no_consumers paused dead_letters_full on_hold rate_limited key_rate_limited key_at_limit blocked_key deadlock webhook_waiting sick_node
          runbook: docs/troubleshooting.md#a-queue-is-late
      - alert: ChasquiQueueFailing
        expr: max by (kind, name) (max_over_time(chasqui_queue_trouble{cause=~"failing|lease_too_short|webhook_down"}[1m]))
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: 'Too many attempts of the {{ $labels.kind }} {{ $labels.name }} fail. chasqui why names the errors. If they are normal, set --allow-failures.'
          causes: failing lease_too_short webhook_down
          runbook: docs/troubleshooting.md#messages-keep-failing
      - alert: ChasquiQueueLosesMessages
        expr: max by (kind, name) (max_over_time(chasqui_queue_trouble{cause=~"full|expiring|messages_lost"}[1m]))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The {{ $labels.kind }} {{ $labels.name }} is full, or its messages expire. If drops and expiries are normal, set --allow-failures.'
          causes: full expiring messages_lost
          runbook: docs/troubleshooting.md#a-message-is-missing-or-arrives-twice
      - alert: ChasquiQueueNeedsAttention
        expr: max by (kind, name, cause) (max_over_time(chasqui_queue_trouble{cause=~"webhook_stopped|dead_not_moved|dead_letters_wait|dead_letters_filling|blocked_key|held_too_long|key_rates_cut|dedup_full|kept_ids_cut|results_cut"}[1m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The {{ $labels.kind }} {{ $labels.name }} has the problem {{ $labels.cause }}. chasqui why gives advice.'
          causes: webhook_stopped dead_not_moved dead_letters_wait dead_letters_filling blocked_key held_too_long key_rates_cut dedup_full kept_ids_cut results_cut
          runbook: docs/rules/why.md#causes
      - alert: ChasquiBrokerNeedsAttention
        expr: max by (cause, node) (max_over_time(chasqui_broker_trouble{cause=~"node_overloaded|memory_used_up|replica_stalled|zone_risk|zone_missing|coordinator_zone_risk|program_logins_fail|permission_refused"}[1m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.node "The broker" }} has the problem {{ $labels.cause }}. chasqui why gives advice.'
          causes: node_overloaded memory_used_up replica_stalled zone_risk zone_missing coordinator_zone_risk program_logins_fail permission_refused
          runbook: docs/rules/why.md#causes
      - alert: ChasquiDevicesAreInTrouble
        # keep_alive_missed is left out, because a device that sleeps without DISCONNECT always has that cause.
        expr: max by (cause) (max_over_time(chasqui_broker_trouble{cause=~"device_logins_fail|dropped_publishes|subscriber_not_acking|client_id_shared"}[1m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'MQTT devices have the problem {{ $labels.cause }}. chasqui why names them to their user and to admins.'
          causes: device_logins_fail dropped_publishes subscriber_not_acking client_id_shared
          runbook: docs/troubleshooting.md#devices-are-in-trouble
      - alert: ChasquiHealthIsUnknown
        expr: chasqui_examiner_survey_age_seconds > 180 and chasqui_ready == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has not judged all its queues for {{ $value | humanizeDuration }}, so their alerts may be wrong. Read its log.'
          causes: none, because it is about the metrics of the causes
          runbook: docs/troubleshooting.md#prometheus-sees-too-little
      - alert: ChasquiLacksCopies
        expr: sum(chasqui_partitions_lacking_copies) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions are missing a replica.'
          causes: copies_missing
          runbook: docs/troubleshooting.md#copies-are-missing
      - alert: ChasquiHasNoCoordinator
        expr: min(chasqui_coordinator_reachable) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'A node cannot reach ZooKeeper. If a node fails now, the partitions that have a replica on it refuse sends.'
          causes: coordinator
          runbook: docs/troubleshooting.md#zookeeper-is-unreachable
      - alert: ChasquiCoordinatorLacksServer
        expr: max(chasqui_coordinator_servers{state="down"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} ZooKeeper servers are down. ZooKeeper stops when half of its servers are down.'
          causes: coordinator
          runbook: docs/troubleshooting.md#a-zookeeper-server-is-down
      - alert: ChasquiDiskFillsUp
        # A node's report about itself has its instance. The second condition is for a disk that only other nodes report.
        expr: |
          max without (cause) (max_over_time(chasqui_broker_trouble{cause=~"disk_low|disk_full"}[1m]) and ignoring (cause) max_over_time(chasqui_node_info[1m]))
            or on (node) max by (node) (max_over_time(chasqui_broker_trouble{cause=~"disk_low|disk_full"}[1m]))
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.node }} has little disk space left. A full disk refuses sends.'
          causes: disk_low disk_full
          runbook: docs/troubleshooting.md#the-disk-is-full
      - alert: ChasquiQuotaIsFull
        expr: max(sum by (instance) (chasqui_quotas_full)) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} users have a full quota, so their queues and topics refuse new messages. chasqui cluster events names these users.'
          causes: quota_full
          runbook: docs/troubleshooting.md#a-quota-is-full
      - alert: ChasquiDeadLetters
        # The second condition is for nodes with --queue-metrics 0.
        expr: |
          max by (kind, name) (max_over_time(chasqui_queue_trouble{cause="dead_letters"}[1m]))
            or (sum(increase(chasqui_messages_failed_total{outcome="dead"}[15m])) > 0 unless on () count_over_time(chasqui_queue_consumers{kind="private"}[15m]))
        labels: { severity: warning }
        annotations:
          summary: 'The {{ or $labels.kind "broker" }} {{ $labels.name }} has new dead letters. If some are normal, set --allow-failures.'
          causes: dead_letters
          runbook: docs/troubleshooting.md#dead-letters-pile-up
      - alert: ChasquiDiskIsSlow
        # This finds a store that stalls only now and then. An unhealthy node has its own alert, and its pauses look like slow writes.
        expr: |
          histogram_quantile(0.99, sum by (instance, le) (rate(chasqui_journal_write_seconds_bucket[5m]))) > 0.25
            unless on () chasqui_sick_nodes{problem=~"store_hung|store_slow|node_pauses"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 write latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}. Every confirmation waits for a write.'
          causes: none, because only Prometheus keeps the write times of several minutes
          runbook: docs/troubleshooting.md#the-store-is-slow-or-away
      - alert: ChasquiCertificateExpires
        expr: chasqui_certificate_expiry_time_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: 'A certificate in --{{ $labels.use }} of {{ $labels.instance }} expires within 30 days, or has expired.'
          causes: certificate_expires
          runbook: docs/troubleshooting.md#a-certificate-expires
      - alert: ChasquiTokenExpires
        expr: max by (use) (chasqui_tokens_expiring) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A token in use ({{ $labels.use }}) expires soon, or has expired. chasqui cluster events names it.'
          causes: token_expires
          runbook: docs/troubleshooting.md#a-token-expires
      - alert: ChasquiDropsLogLines
        # The second condition finds lines that a node dropped while it started, before the first scrape.
        expr: |
          increase(chasqui_log_lines_dropped_total[15m]) > 0
            or (chasqui_log_lines_dropped_total > 0 and time() - process_start_time_seconds < 900)
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot write its log, and drops lines.'
          causes: none, because it is about the log, and no message is affected
          runbook: docs/troubleshooting.md#log-lines-are-dropped
