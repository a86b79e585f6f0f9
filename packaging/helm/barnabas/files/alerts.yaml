# Prometheus rules. docs/operate/monitoring.md lists the critical alerts.
groups:
  - name: barnabas
    rules:
      - alert: BarnabasBrokerDown
        expr: 'up{job="barnabas"} == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          description: 'The broker is down or too busy to respond. See its log'
      - alert: BarnabasCriticalProblem
        expr: 'min by (job, kind, subject) (barnabas_problem_start_timestamp_seconds{severity="critical"})'
        for: 1m
        labels:
          severity: critical
        annotations:
          description: 'The cluster''s health has the problem {{ $labels.kind }} of {{ $labels.subject }}. `barnabas cluster` shows its cause and the fix'
      - alert: BarnabasProblem
        expr: 'min by (job, kind, subject) (barnabas_problem_start_timestamp_seconds{severity="warning"})'
        for: 10m
        labels:
          severity: warning
        annotations:
          description: 'The cluster''s health has the problem {{ $labels.kind }} of {{ $labels.subject }}. `barnabas cluster` shows its cause and the fix'
      - alert: BarnabasStandbyBehind
        expr: 'barnabas_standby_point_age_seconds > 60'
        for: 2m
        labels:
          severity: warning
        annotations:
          description: 'A promotion of this standby would lose the records of the last {{ $value | humanizeDuration }}. `barnabas standby status` shows why'
      - alert: BarnabasGroupEndangered
        expr: 'barnabas_group_endangered > 0'
        for: 5m
        labels:
          severity: critical
        annotations:
          description: 'Retention will soon delete records that a group has not read. The log names group, topic, partition and time. Raise the retention: `barnabas topics alter NAME --config retention.ms=…`'
      - alert: BarnabasQueueGaveUp
        expr: 'increase(barnabas_queue_archived_total[15m]) > 0'
        labels:
          severity: warning
        annotations:
          description: 'A queue has given up on records. `barnabas queues dead NAME` lists them.'
      - alert: BarnabasDeadLettersBlocked
        expr: 'barnabas_queue_records{state="archiving"} > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          description: 'Dead letters can''t be written, and wait. The log of their partition''s leader says why.'
      - alert: BarnabasRecordsLost
        expr: 'increase(barnabas_group_lost_records_total[1h]) > 0'
        labels:
          severity: critical
        annotations:
          description: 'Retention has deleted unread records. See the log'
      - alert: BarnabasLagsLeftOut
        expr: 'barnabas_group_lags_left_out > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          description: 'The node coordinates more than 20,000 committed offsets. The others have no lag metrics, and so no alerts. Delete unused groups, or check them with `barnabas groups describe`'
      - alert: BarnabasOffsetBeyondEnd
        expr: 'barnabas_group_lag_records < 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          description: 'A committed offset is beyond the partition''s end, for instance after a restore. The group will skip or repeat records. `barnabas groups reset GROUP --topic TOPIC --shift-by=0 --execute` moves the offset to the end'
      - alert: BarnabasTransactionBlocking
        expr: 'barnabas_transaction_blocking_seconds > 300'
        labels:
          severity: warning
        annotations:
          description: 'An open transaction blocks `read_committed` consumers. The labels name its producer. `barnabas transactions describe ID` shows the waiting groups, and `abort ID` ends it. With Flink, choose a threshold above the checkpoint interval: an abort can lose a checkpoint''s records'
      - alert: BarnabasTransactionHanging
        expr: 'barnabas_transactions_hanging > 0'
        for: 5m
        labels:
          severity: critical
        annotations:
          description: 'A transaction is unknown to its coordinator, and will not time out. Check with `barnabas transactions find-hanging`, and end it with `abort --topic TOPIC`'
      - alert: BarnabasPartitionOffline
        expr: 'barnabas_partitions_offline > 0'
        labels:
          severity: critical
        annotations:
          description: 'A partition''s log can''t be opened, or its disk failed. The broker''s log says which. Repair it and restart'
      - alert: BarnabasDataDamaged
        expr: 'increase(barnabas_log_scrub_damages_total[1d]) > 0'
        labels:
          severity: critical
        annotations:
          description: 'Stored data is damaged: the disk is failing. The log names the offsets. The broker fetches them again if there are other replicas'
      - alert: BarnabasUploadsDelayed
        expr: 'barnabas_topic_remote_delayed_partitions > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          description: 'Uploads or deletions of a tiered topic fail, are blocked by a transaction, or are far behind. `barnabas topics describe TOPIC` says why'
      - alert: BarnabasUploadsStopped
        expr: 'barnabas_topic_upload_overdue_seconds > 1200'
        labels:
          severity: critical
        annotations:
          description: 'A tiered partition has uploaded nothing for 20 minutes, and its records fill the local disks. `barnabas doctor` says why'
      - alert: BarnabasRemoteObjectDamaged
        expr: 'barnabas_topic_remote_damaged_partitions > 0'
        labels:
          severity: critical
        annotations:
          description: 'Consumers stop at a damaged or missing object. `barnabas doctor` names it and its offsets. Put it back, or skip those offsets'
      - alert: BarnabasStateUploadFailing
        expr: 'increase(barnabas_remote_state_upload_failures_total[15m]) > 0'
        for: 30m
        labels:
          severity: warning
        annotations:
          description: 'Metadata, offsets or schemas are not copied to remote storage, so a rebuild would lose recent changes. `barnabas doctor` says why'
      - alert: BarnabasRemoteRequestsFailing
        expr: 'rate(barnabas_remote_request_failures_total[5m]) > 0.1 * rate(barnabas_remote_requests_total[5m])'
        for: 10m
        labels:
          severity: warning
        annotations:
          description: 'More than a tenth of the requests to remote storage fail. Run `barnabas doctor`'
      - alert: BarnabasLoginFailures
        expr: 'rate(barnabas_login_failures_total[5m]) > 1'
        labels:
          severity: warning
        annotations:
          description: 'A client has an old password, or someone is guessing. The audit log has the address'
      - alert: BarnabasConnectorStopped
        expr: 'barnabas_connect_worker_up == 0 or barnabas_connect_state{state="failed"} == 1'
        labels:
          severity: warning
        annotations:
          description: 'A connector has stopped. `barnabas connect list` says why'
      - alert: BarnabasConnectorDeadLetters
        expr: 'delta(barnabas_connect_dead_letters[10m]) > 0'
        labels:
          severity: warning
        annotations:
          description: 'A sink has written dead letters'
      - alert: BarnabasSqlQueryStopped
        expr: 'barnabas_sql_server_up == 0 or barnabas_sql_query_state{state="error"} == 1'
        labels:
          severity: warning
        annotations:
          description: 'A SQL query has stopped. `SHOW QUERIES` or the broker''s log says why'
      - alert: BarnabasSqlWithoutLeader
        expr: 'max(barnabas_sql_server_leader) == 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          description: 'No SQL server runs the persistent queries. Check `barnabas sql --status`'
      - alert: BarnabasSqlSkippedRecords
        expr: 'increase(barnabas_sql_query_problems_total{kind!="dropped"}[10m]) > 0'
        labels:
          severity: warning
        annotations:
          description: 'A SQL query has skipped records'
      - alert: BarnabasTableStopped
        expr: 'barnabas_table_writer_up == 0 or barnabas_table_state{state=~"failed|blocked"} == 1'
        for: 5m
        labels:
          severity: warning
        annotations:
          description: 'An Iceberg table has failed or is blocked. `barnabas tables list` or the broker''s log says why'
      - alert: BarnabasTableRejectedRecords
        expr: 'delta(barnabas_table_error_rows[10m]) > 0'
        labels:
          severity: warning
        annotations:
          description: 'Records did not fit an Iceberg table. Its error table has the reasons'
      - alert: BarnabasBrokerBug
        expr: 'increase(barnabas_broker_bugs_total[1h]) > 0'
        labels:
          severity: warning
        annotations:
          description: 'A bug made one request fail. Please report the stack trace in the log'
      - alert: BarnabasSlowDisk
        expr: 'histogram_quantile(0.99, rate(barnabas_journal_write_seconds_bucket[5m])) > 0.1'
        for: 10m
        labels:
          severity: warning
        annotations:
          description: 'A disk sync takes 100 ms, and every write waits for it'
      - alert: BarnabasDiskSaturated
        expr: 'sum without (limit) (avg_over_time(barnabas_device_saturated[10m])) > 0.8'
        for: 10m
        labels:
          severity: warning
        annotations:
          description: 'A disk is at its limit of bandwidth or operations; ./barnabas doctor says which'
      - alert: BarnabasSlowNetworkThread
        expr: 'rate(barnabas_loop_slow_turns_total[5m]) > 1'
        for: 10m
        labels:
          severity: warning
        annotations:
          description: 'Tasks block an event loop for more than 25 ms. The log names them'
      - alert: BarnabasHeapFull
        expr: 'jvm_memory_used_bytes{area="heap"} / jvm_memory_max_bytes{area="heap"} > 0.95'
        for: 30m
        labels:
          severity: warning
        annotations:
          description: 'The heap is full. Raise it'
      - alert: BarnabasNoController
        expr: 'sum(barnabas_controller_active) != 1'
        for: 1m
        labels:
          severity: critical
        annotations:
          description: 'There is no active controller, so no leader can fail over. Bring back a majority of the voters'
      - alert: BarnabasPartitionsLeaderless
        expr: 'max(barnabas_cluster_partitions_leaderless) > 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          description: 'Partitions can''t be read or written. `barnabas cluster` names them and their brokers'
      - alert: BarnabasUnderMinIsr
        expr: 'sum(barnabas_partitions_under_min_isr) > 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          description: 'Writes with `acks=all` are refused. Bring a replica back'
      - alert: BarnabasBrokerFenced
        expr: 'max(barnabas_cluster_brokers_fenced) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          description: 'A broker is down or cut off'
      - alert: BarnabasAtMinIsr
        expr: 'sum(barnabas_partitions_at_min_isr) > 0'
        for: 10m
        labels:
          severity: warning
        annotations:
          description: 'One more failure stops writes. Don''t restart a broker now'
      - alert: BarnabasUnderReplicated
        expr: 'sum(barnabas_partitions_under_replicated) > 0'
        for: 30m
        labels:
          severity: warning
        annotations:
          description: 'A replica is down or is not catching up. See `barnabas_replica_lag_records`'
      - alert: BarnabasVoterMissing
        expr: 'barnabas_quorum_silent_seconds{role="voter"} > 10'
        for: 5m
        labels:
          severity: warning
        annotations:
          description: 'A voter is missing from the quorum'
      - alert: BarnabasRepeatedElections
        expr: 'max(changes(barnabas_quorum_term[15m])) > 3'
        labels:
          severity: warning
        annotations:
          description: 'Controller elections keep repeating. Check the controllers'' network, disks and CPU'
      - record: partition:in_bytes:rate5m
        expr: sum by (topic, partition) (rate(barnabas_partition_in_bytes_total{topic!~"__.*|_barnabas_.*"}[5m]))
      - record: topic:other_partitions_in_bytes:rate5m
        expr: >
          (sum by (topic) (rate(barnabas_topic_in_bytes_total[5m])) - max by (topic) (partition:in_bytes:rate5m))
          / (sum by (topic) (barnabas_topic_partitions_led
          or on (instance, topic) count by (instance, topic) (barnabas_partition_in_bytes_total)) - 1 > 0)
      - alert: BarnabasHotPartition
        expr: >
          partition:in_bytes:rate5m >= on (topic) group_left 3 * topic:other_partitions_in_bytes:rate5m
          and partition:in_bytes:rate5m >= on (topic) group_left topic:other_partitions_in_bytes:rate5m + 32768
        for: 15m
        labels:
          severity: warning
        annotations:
          description: 'One partition gets much more than its share of a topic''s bytes. `barnabas topics describe TOPIC` names the keys and producers, and what would help'
