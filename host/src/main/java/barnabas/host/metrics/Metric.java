package barnabas.host.metrics;

import static barnabas.host.metrics.Metric.Kind.COUNTER;
import static barnabas.host.metrics.Metric.Kind.GAUGE;
import static barnabas.host.metrics.Metric.Kind.HISTOGRAM;
import static barnabas.host.metrics.Metric.Kind.INFO;
import static barnabas.host.metrics.Metric.Kind.METER_COUNTER;
import static barnabas.host.metrics.Metric.Kind.METER_GAUGE;
import static barnabas.host.metrics.Metric.Kind.METER_TIMING;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All broker metrics other than the standard JVM ones, in the order of the metrics page. Each is
/// named after its constant. A test checks the manual and the dashboard against this list.
enum Metric {
  BUILD(INFO, "version node_id cluster_id", "The running version, node id and cluster id."),
  PROBLEMS(METER_GAUGE, "severity", "Problems that this node sees in the cluster's health."),
  PROBLEM_START_TIMESTAMP_SECONDS(
      METER_GAUGE,
      "kind severity subject",
      "When a problem of the cluster's health began, in Unix time; at most 20 of each kind."),
  STANDBY_ROLE(METER_GAUGE, "role", "The cluster's role, such as primary or standby: 1."),
  STANDBY_POINT_AGE_SECONDS(
      METER_GAUGE,
      "The age of a standby's last point at the last check of the health; on one broker, and only with a point."),
  TOPICS(GAUGE, "Topics in the cluster."),
  TOPIC_IN_BYTES(COUNTER, "topic", "Bytes of record batches appended, as stored on disk."),
  TOPIC_IN_RECORDS(COUNTER, "topic", "Records that were appended."),
  TOPIC_OUT_BYTES(COUNTER, "topic", "Bytes of record batches sent to consumers."),
  TOPIC_OUT_RECORDS(
      COUNTER,
      "topic",
      "Records sent to consumers, counted by offsets; an upper bound for a compacted" + " topic."),
  TOPIC_REFUSED_APPENDS(COUNTER, "topic", "Batches rejected before anything was written."),
  TOPIC_SIZE_BYTES(GAUGE, "topic", "Bytes of a topic's segments; only on a large node."),
  TOPIC_SEGMENTS(GAUGE, "topic", "Segment files of a topic; only on a large node."),
  TOPIC_PARTITIONS_LED(
      GAUGE, "topic", "A topic's partitions that this broker leads; only on a large node."),
  TOPIC_RETAINED_RECORDS(
      GAUGE,
      "topic",
      "Offsets from log start to high watermark in the partitions led here; only on a large node."),
  TOPIC_REMOTE_BYTES(GAUGE, "topic", "Bytes in remote storage, of the tiered partitions led here."),
  TOPIC_UPLOAD_LAG_BYTES(
      GAUGE, "topic", "Bytes that are not uploaded yet, of the tiered partitions led here."),
  TOPIC_UPLOAD_OVERDUE_SECONDS(
      GAUGE,
      "topic",
      "The longest time for which an upload has been due, or blocked by a transaction."),
  TOPIC_REMOTE_DELAYED_PARTITIONS(
      GAUGE,
      "topic",
      "Tiered partitions whose uploads or deletions fail, are overdue or are far behind."),
  TOPIC_REMOTE_DAMAGED_PARTITIONS(
      GAUGE, "topic", "Tiered partitions in which a reader has met a damaged or missing object."),
  REMOTE_REQUESTS(
      METER_COUNTER,
      "operation",
      "Requests to remote storage, without the SDK's retries: put, get, list or delete."),
  REMOTE_REQUEST_FAILURES(METER_COUNTER, "operation", "Requests to remote storage that failed."),
  REMOTE_STATE_UPLOAD_FAILURES(
      METER_COUNTER, "Rounds in which the cluster's state could not be copied to remote storage."),
  REMOTE_TRANSFERRED_BYTES(
      METER_COUNTER, "operation", "Bytes uploaded (put) and downloaded (get)."),
  PARTITION_TROUBLE(
      GAUGE,
      "topic partition reason",
      "A partition that is offline, under_replicated, lagging or held_back: 1; only on a large"
          + " node."),
  PARTITIONS_TROUBLED_LEFT_OUT(
      GAUGE, "Partitions in trouble that are too many to be listed; only on a large node."),
  PARTITION_IN_BYTES(
      COUNTER,
      "topic partition",
      "Bytes appended while this broker was the leader; only on the leader."),
  PARTITION_START_OFFSET(GAUGE, "topic partition", "The log start offset."),
  PARTITION_HIGH_WATERMARK(
      GAUGE,
      "topic partition",
      "The high watermark: the end of the records that consumers can read."),
  PARTITION_LAST_STABLE_OFFSET_LAG(
      GAUGE,
      "topic partition",
      "Records that open transactions hold back from read_committed consumers."),
  PARTITION_OPEN_TRANSACTION_SECONDS(
      GAUGE, "topic partition", "The age of the oldest open transaction; only where there is one."),
  PARTITION_END_OFFSET(GAUGE, "topic partition", "The log end offset."),
  PARTITION_SIZE_BYTES(GAUGE, "topic partition", "Bytes of the log's segments."),
  PARTITION_SEGMENTS(GAUGE, "topic partition", "Segment files in the log."),
  PARTITIONS(GAUGE, "Partitions that this broker holds."),
  PARTITIONS_LED(GAUGE, "Partitions that this broker leads and serves."),
  PARTITIONS_OFFLINE(GAUGE, "Partitions that are offline because of a log or disk failure."),
  PARTITIONS_UNDER_REPLICATED(GAUGE, "Partitions led here with a replica that is not in sync."),
  PARTITIONS_AT_MIN_ISR(
      GAUGE, "Under-replicated partitions led here that refuse writes if one more replica fails."),
  PARTITIONS_UNDER_MIN_ISR(
      GAUGE, "Partitions led here that have fewer replicas in sync than min.insync.replicas."),
  ISR_SHRINKS(COUNTER, "topic", "Times that the ISR of a partition led here has shrunk."),
  ISR_EXPANDS(COUNTER, "topic", "Times that the ISR of a partition led here has grown."),
  REPLICA_LAG_RECORDS(
      GAUGE, "topic", "Records by which the followers on this broker lag their leaders."),
  REPLICA_COPIED_BYTES(COUNTER, "topic", "Bytes that followers on this broker have copied."),
  REPLICA_TRUNCATED_RECORDS(
      COUNTER,
      "topic",
      "Records that followers on this broker have dropped because their leader lacks them."),
  CLUSTER_BROKERS(GAUGE, "Brokers that are registered, fenced or not."),
  CLUSTER_BROKERS_FENCED(GAUGE, "Brokers that are down or unreachable."),
  CLUSTER_PARTITIONS_LEADERLESS(GAUGE, "Partitions of the cluster that have no leader."),
  CLUSTER_LEADERS_NOT_PREFERRED(
      GAUGE, "Partitions in the cluster that are not led by their preferred replica."),
  CLUSTER_PARTITIONS_REASSIGNING(GAUGE, "Partitions in the cluster that are being reassigned."),
  CLUSTER_REPLICAS_ADDING(GAUGE, "New replicas in the cluster that have not caught up yet."),
  CLUSTER_BROKERS_CORDONED(GAUGE, "Brokers that accept no new replicas."),
  CONTROLLER_ACTIVE(GAUGE, "Whether this node is the active controller: 1 or 0."),
  QUORUM_LEADER(GAUGE, "The node id of the active controller, -1 if this node knows none."),
  QUORUM_TERM(GAUGE, "The term of the metadata quorum; it grows with each election."),
  QUORUM_VOTERS(GAUGE, "Voters of the metadata quorum."),
  QUORUM_APPLIED_INDEX(GAUGE, "The last entry of the metadata log that this node has applied."),
  QUORUM_LAG_ENTRIES(
      GAUGE,
      "node_id role",
      "Committed entries that a voter or an observer lacks; only on the active controller."),
  QUORUM_SILENT_SECONDS(
      GAUGE,
      "node_id role",
      "Time since a node last responded, +Inf if not in this term; only on the active"
          + " controller."),

  REQUESTS(COUNTER, "api version", "Requests that were answered."),
  REQUEST_ERRORS(
      COUNTER,
      "api code",
      "Error codes in responses, by Kafka's names; a response may carry one for each"
          + " partition."),
  REQUEST_IN_BYTES(COUNTER, "api", "Bytes of requests."),
  REQUEST_OUT_BYTES(COUNTER, "api", "Bytes of responses, including records."),
  REQUEST_SECONDS(
      HISTOGRAM,
      "api",
      "Time from a request's last byte until its response was sent: the sum of the four"
          + " phases."),
  REQUEST_QUEUE_SECONDS(
      HISTOGRAM, "api", "Time from a request's last byte until its handling began."),
  REQUEST_LOCAL_SECONDS(HISTOGRAM, "api", "Time spent handling a request on its event loop."),
  REQUEST_REMOTE_SECONDS(
      HISTOGRAM,
      "api",
      "Time spent waiting for the disk, other threads, other group members, or data to"
          + " fetch."),
  REQUEST_SEND_SECONDS(
      HISTOGRAM,
      "api",
      "Time from a completed response until its last byte was written to the socket."),
  REQUEST_MEMORY_BYTES(GAUGE, "Memory held by requests that are being received or handled."),
  RESPONSE_MEMORY_BYTES(GAUGE, "Memory held by unsent responses."),
  CONNECTIONS(GAUGE, "listener", "Open connections."),
  NETWORK_CONNECTIONS_ACCEPTED(METER_COUNTER, "Connections that were accepted."),
  NETWORK_CONNECTIONS_MOVED(METER_COUNTER, "Moves of client connections between event loops."),
  NETWORK_CONNECTIONS_REFUSED(METER_COUNTER, "Connections closed on arrival because of a limit."),
  NETWORK_ACCEPT_FAILURES(METER_COUNTER, "Connections that the operating system failed to accept."),
  GROUPS(GAUGE, "state", "Consumer groups, by their state."),
  GROUP_MEMBERS(GAUGE, "group", "Members of a group."),
  GROUP_REBALANCES(
      COUNTER, "group", "Rebalances that a group has begun since it got its first member."),
  GROUP_LAG_RECORDS(
      GAUGE,
      "group topic partition",
      "Retained records that a group has not read; negative if it has committed an offset"
          + " beyond the log end."),
  GROUP_LAG_SECONDS(
      GAUGE,
      "group topic partition",
      "Age of the oldest record that a group has not read; 0 if it has read all."),
  GROUP_RETENTION_SECONDS(
      GAUGE,
      "group topic partition",
      "Time until retention deletes the oldest record that a group has not read; absent if"
          + " it never will."),
  GROUP_ENDANGERED(
      GAUGE,
      "group",
      "Partitions in which retention is about to delete records that a group has not read."),
  GROUP_LOST_RECORDS(COUNTER, "Records that retention deleted before a group had read them."),
  GROUP_LAGS_LEFT_OUT(
      GAUGE,
      "Group partitions beyond the first 20,000, for which no lag is reported; groups with members come first."),
  QUEUES_LEFT_OUT(
      GAUGE,
      "Queues without series of their own, since others have the first 2,000 topics or 20,000 partitions; queues with workers come first."),
  QUEUE_RECORDS(
      GAUGE,
      "group topic state",
      "Unfinished records that a share group has looked at: ready, delayed, blocked, acquired or archiving."),
  QUEUE_ACCEPTED(COUNTER, "group topic", "Records that a share group has accepted."),
  QUEUE_FAILED(
      COUNTER, "group topic", "Deliveries of a share group that ended in a release or a timeout."),
  QUEUE_ARCHIVED(
      COUNTER,
      "group topic",
      "Records of a share group that were rejected, had their last attempt, or were deleted while they waited."),
  TRANSACTIONAL_IDS(GAUGE, "Transactional ids that the coordinators know."),
  TRANSACTIONS_OPEN(GAUGE, "Transactions that have begun and are not complete."),
  TRANSACTIONS_COMMITTED(COUNTER, "Transactions that were committed."),
  TRANSACTIONS_ABORTED(COUNTER, "Transactions that were aborted, also by fencing or a timeout."),
  TRANSACTIONS_TIMED_OUT(COUNTER, "Transactions that were aborted by their timeout."),
  TRANSACTIONS_BLOCKING(GAUGE, "Transactions that have been open in a partition for 30 s or more."),
  TRANSACTIONS_HANGING(GAUGE, "Blocking transactions that no coordinator knows. Must stay 0."),
  TRANSACTION_BLOCKING_SECONDS(
      GAUGE,
      "transactional_id producer_id",
      "The age of each of the 20 oldest blocking transactions; a hanging one has an empty id."),
  TRANSACTION_BLOCKED_RECORDS(
      GAUGE,
      "transactional_id producer_id",
      "Records that each of the 20 oldest blocking transactions holds back."),
  LOOP_TURN_SECONDS(
      METER_TIMING,
      "loop",
      "Duration of event loop iterations, during which all loops on the same thread wait. Deferred socket writes count as an iteration of their own; journal writes between iterations are left out."),
  LOOP_SLOW_TURNS(METER_COUNTER, "loop", "Event loop iterations that took more than 25 ms."),
  LOOP_THREADS(
      METER_GAUGE,
      "Threads that now run the event loops for connections and journals. Their number follows the load."),
  DEVICE_SATURATED(
      METER_GAUGE,
      "directory limit",
      "Whether the block device is at its limit of bandwidth or of operations: 1 or 0."),
  DEVICE_BUSY_PERCENT(
      METER_GAUGE,
      "directory",
      "Share of the last 10 s in which the block device had a request in flight."),
  DEVICE_BYTES_PER_SECOND(
      METER_GAUGE, "directory", "Rate of bytes read and written on the block device."),
  DEVICE_OPERATIONS_PER_SECOND(
      METER_GAUGE, "directory", "Rate of reads and writes on the block device."),
  JOURNAL_WRITE_SECONDS(
      METER_TIMING, "directory", "Duration of journal writes, including the sync."),
  JOURNAL_GROUPS(METER_COUNTER, "directory", "Journal writes."),
  JOURNAL_BYTES(METER_COUNTER, "directory", "Bytes that were written to the journal."),
  JOURNAL_UNSORTED_BYTES(
      METER_GAUGE,
      "directory",
      "Bytes of records that are only in the journal. It may be a minute old."),
  LOG_CACHE_FLUSHED_BYTES(
      METER_COUNTER, "directory", "Bytes written from the write cache to segment files."),
  LOG_CACHE_WAITS(
      METER_COUNTER,
      "directory",
      "Appends that waited for memory or reserved disk space in the write cache."),
  LOG_CHECKPOINTS(
      METER_COUNTER, "directory", "Checkpoints taken; each shortens recovery at the next start."),
  LOG_CHECKPOINT_SECONDS(METER_TIMING, "directory", "Duration of checkpoints."),
  LOG_CLEANER_PASSES(METER_COUNTER, "directory", "Completed compaction passes."),
  LOG_CLEANER_READ_BYTES(METER_COUNTER, "directory", "Bytes read by compaction."),
  LOG_CLEANER_SAVED_BYTES(METER_COUNTER, "directory", "Bytes freed by compaction."),
  LOG_CLEANER_PASS_SECONDS(METER_TIMING, "directory", "Duration of compaction passes."),
  LOG_SCRUB_PASSES(
      METER_COUNTER,
      "Completed scrub passes, each reading one event loop's logs in full to detect"
          + " corruption."),
  LOG_SCRUB_READ_BYTES(METER_COUNTER, "Bytes read to detect corruption."),
  LOG_SCRUB_DAMAGES(METER_COUNTER, "Corruptions found on disk. Must stay 0."),
  LOG_LOADS(
      METER_COUNTER,
      "Idle logs that were loaded into memory again for a request or for maintenance."),
  LOG_REPAIRS(METER_COUNTER, "Damaged segments that were replaced by a copy from another replica."),
  LOGINS(METER_COUNTER, "listener", "Successful authentications."),
  LOGIN_FAILURES(METER_COUNTER, "listener", "Failed authentications."),
  AUTHORIZATION_REFUSALS(METER_COUNTER, "api", "Operations denied for lack of permission."),
  AUDIT_LINES_OMITTED(
      METER_COUNTER, "Events omitted from the audit log because there were too many."),
  TLS_HANDSHAKES(METER_COUNTER, "listener", "TLS handshakes that succeeded."),
  TLS_HANDSHAKE_FAILURES(METER_COUNTER, "listener", "TLS handshakes that failed."),
  CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      METER_GAUGE,
      "listener",
      "When the first certificate of a listener's chain expires, in Unix time."),
  SCHEMA_REGISTRY_VERSIONS(
      METER_GAUGE, "Schema versions, soft-deleted ones included; only once the registry is used."),
  SCHEMA_REGISTRY_RESPONSES(
      METER_COUNTER, "status", "Responses of the schema registry, by HTTP status."),
  SCHEMA_INVALID_RECORDS(METER_COUNTER, "topic", "Produced records that failed schema validation."),
  CONNECT_WORKER_UP(METER_GAUGE, "Whether the Connect worker runs: 1 or 0; only where one should."),
  CONNECT_WORKER_RESTARTS(METER_COUNTER, "Unexpected exits of the Connect worker."),
  CONNECT_STATE(
      METER_GAUGE, "connector task state", "A connector or task on this worker, in that state: 1."),
  CONNECT_RESTARTS(METER_COUNTER, "connector task", "Restarts after a failure."),
  CONNECT_RECORDS(
      METER_COUNTER, "connector task", "Records that a task has processed since it started."),
  CONNECT_RECORDS_PER_MINUTE(
      METER_GAUGE,
      "connector",
      "The rate of a connector's tasks on this node, over the last five to ten seconds."),
  CONNECT_LAG_RECORDS(METER_GAUGE, "connector", "Records that a sink has not committed yet."),
  CONNECT_SOURCE_LAG_MILLISECONDS(
      METER_GAUGE, "connector", "How long after its commit Debezium read the last change."),
  CONNECT_DEAD_LETTERS(METER_GAUGE, "connector", "Records in a sink's dead-letter topic."),
  SQL_SERVER_UP(METER_GAUGE, "Whether the SQL server runs: 1 or 0; only where it should."),
  SQL_SERVER_RESTARTS(METER_COUNTER, "Unexpected exits of the SQL server."),
  SQL_SERVER_LEADER(METER_GAUGE, "Whether this SQL server runs the persistent queries: 1 or 0."),
  SQL_QUERY_STATE(METER_GAUGE, "query state", "A persistent query in that state: 1."),
  SQL_QUERY_ROWS(METER_COUNTER, "query", "Rows that a persistent query has written."),
  SQL_QUERY_PROBLEMS(
      METER_COUNTER,
      "query kind",
      "Records that produced no row in a persistent query: unreadable, failed or dropped."),
  SQL_PUSH_QUERIES(METER_GAUGE, "Running push queries."),
  SQL_VIEW_BYTES(METER_GAUGE, "Memory used by the SQL server's table views."),
  TABLE_WRITER_UP(
      METER_GAUGE, "Whether the writer of Iceberg tables runs: 1 or 0; only where it should."),
  TABLE_WRITER_RESTARTS(METER_COUNTER, "Unexpected exits of the writer of tables."),
  TABLE_STATE(METER_GAUGE, "topic state", "A table that this broker writes, in that state: 1."),
  TABLE_ROWS(METER_GAUGE, "topic", "Rows in a topic's table."),
  TABLE_ERROR_ROWS(METER_GAUGE, "topic", "Records that did not fit a topic's table."),
  TABLE_FILES(METER_GAUGE, "topic", "Data and delete files in a table's current snapshot."),
  TABLE_SIZE_BYTES(METER_GAUGE, "topic", "Size of the files in a table's current snapshot."),
  CLIENT(
      INFO,
      "user client_id client_instance_id software_name software_version host",
      "A client that pushes its metrics to this broker."),
  CLIENT_GAUGE(
      GAUGE,
      "user client_id client_instance_id name topic attributes",
      "The last value that a client has pushed for one of its gauges."),
  CLIENT_COUNTER(
      COUNTER,
      "user client_id client_instance_id name topic attributes",
      "The last value that a client has pushed for one of its counters."),
  CLIENT_SERIES_DROPPED(
      COUNTER, "Values that clients pushed beyond the limits of series and memory."),
  BROKER_BUGS(METER_COUNTER, "Internal errors that failed only a request. Must stay 0.");

  private static final String PREFIX = "barnabas_";
  private static final Map<String, Metric> OF_METER = new HashMap<>();

  static {
    for (Metric metric : values()) {
      if (metric.kind.ofMeter) {
        OF_METER.put(metric.name, metric);
      }
    }
  }

  private final Kind kind;
  private final String name;
  private final List<String> labels;
  private final String help;

  Metric(Kind kind, String help) {
    this(kind, List.of(), help);
  }

  Metric(Kind kind, String labels, String help) {
    this(kind, List.of(labels.split(" ", -1)), help);
  }

  Metric(Kind kind, List<String> labels, String help) {
    this.kind = kind;
    this.name = name().toLowerCase(Locale.ROOT);
    this.labels = labels;
    this.help = help;
  }

  /// The type of a metric.
  enum Kind {
    /// Only grows, until the broker restarts.
    COUNTER(false),
    /// Goes up and down.
    GAUGE(false),
    /// A distribution of durations.
    HISTOGRAM(false),
    /// Carries its information in its labels.
    INFO(false),
    /// A counter that a module registers with the meter under the same name.
    METER_COUNTER(true),
    /// A gauge that a module registers with the meter under the same name.
    METER_GAUGE(true),
    /// A duration histogram that a module registers with the meter under the same name.
    METER_TIMING(true);

    private final boolean ofMeter;

    Kind(boolean ofMeter) {
      this.ofMeter = ofMeter;
    }
  }

  /// The metric's type.
  Kind kind() {
    return kind;
  }

  /// Its name without the format's suffix, such as `_total`.
  String baseName() {
    return PREFIX + name;
  }

  /// The names of its labels.
  List<String> labels() {
    return labels;
  }

  /// A one-sentence description.
  String help() {
    return help;
  }

  /// The metric that is registered with the meter under this name, or null.
  static @Nullable Metric ofMeter(String name) {
    return OF_METER.get(name);
  }
}
