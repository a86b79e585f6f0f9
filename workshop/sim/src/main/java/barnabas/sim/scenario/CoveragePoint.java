package barnabas.sim.scenario;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/// Coverage points: rare situations that a set of seeds must reach at least once, or else those
/// seeds have not tested them. Each run counts them under their descriptions.
public enum CoveragePoint {
  START_AFTER_CLEAN_STOP("start after a clean stop"),
  START_WITH_CHECKPOINT("unclean start with a checkpoint"),
  START_WITHOUT_CHECKPOINT("unclean start without a checkpoint"),
  START_WITH_SNAPSHOT("startup installs a metadata snapshot"),
  START_CUT_SHORT("startup is interrupted"),
  JOURNAL_REPLAYED("startup replays the journal"),
  TORN_END_CUT("startup truncates a torn write"),
  SEGMENT_ROLLED("a segment rolls"),
  SEGMENT_DELETED("a segment is deleted"),
  LOG_DELETED("a log is deleted"),
  LOG_LOADED("an unloaded log is loaded from its folder"),
  SMALL_LOG_LOADED("a small log is read from its cell"),
  SMALL_LOG_REPLAYED("startup replays the journal into a small log"),
  SMALL_LOG_PROMOTED("a small log with records gets a folder"),
  SLOT_DAMAGED("a slot of the summaries is corrupted"),
  SEGMENTS_COMPACTED("compaction replaces segments"),
  COMPACTION_CUT_SHORT("startup finishes or discards an interrupted compaction"),
  JOURNAL_FILE_REUSED("a journal file is used again"),
  SYNC_FAILED("a sync fails"),
  WRITE_FAILED("a write fails"),
  APPEND_REFUSED("an append gets a storage error"),
  APPEND_TIMED_OUT("an append is not committed in time"),
  APPEND_OUT_OF_ORDER("an append is refused as out of order"),
  READ_OUT_OF_RANGE("a fetch is out of range"),
  DUPLICATE_ANSWERED("a duplicate batch gets its original offset"),
  DUPLICATE_ANSWERED_AFTER_RESTART("a duplicate batch is recognized after a restart"),
  DELIVERY_FAILED("a producer's delivery fails"),
  RECORDS_DELETED("records are deleted on request"),
  REBALANCE("a group rebalances"),
  REBALANCE_AFTER_START("a group rebalances within seconds of a start"),
  REBALANCE_UNHEARD("a member loses its partitions without revocation"),
  COMMIT_OF_STRANGER("a commit of an unknown member is refused"),
  COMMIT_OF_STALE_GENERATION("a commit of a former generation is refused"),
  COMMIT_OF_STALE_EPOCH("a commit of a former epoch is refused"),
  INSTANCE_UNRELEASED("a static member waits for the end of its former session"),
  COORDINATOR_LOADING("a request reaches a loading coordinator"),
  SEQUENCE_WRAPPED("sequence numbers wrap around"),
  EPOCHS_USED_UP("a producer's epochs are exhausted"),
  FENCED("a batch with a stale epoch is refused"),
  DAMAGE_REFUSED("corrupt records rejected"),
  METADATA_REFUSED("startup refused: corrupt metadata"),
  DISK_REFUSED("startup refused: outdated disk"),
  DISK_EMPTY("disk swapped for an empty one"),
  DISKS_EMPTY("all disks swapped for empty ones"),
  DISKS_OLDER("all disks swapped for older ones"),
  FRAME_SPLIT("a byte stream arrives in pieces"),
  HELD_BACK("a cut link holds back data"),
  HALF_OPEN("data arrives on a half-open connection"),
  WINDOW_FULL("a sender waits for its window"),
  CONNECTION_MOVED("a connection moves to another loop"),

  // From here on, only in scenarios with transactions.
  COMMITTED_IN_OLDER_PROTOCOL("a transaction of the older protocol commits"),
  COMMITTED_IN_VERSION_2("a transaction of version 2 commits"),
  COMMIT_REPEATED("a repeated EndTxn gets the same response"),
  COMMIT_TOO_LATE("a transaction is aborted before its commit arrives"),
  TRANSACTION_ABANDONED("a transaction is abandoned"),
  LATE_BATCH_REFUSED("a batch is refused after its transaction's end"),
  LATE_REQUEST("a stale request arrives during a later transaction"),
  ZOMBIE_REFUSED("a zombie producer is fenced"),
  TRANSFORMED("a pipeline commits records and offsets"),
  OFFSETS_OF_FORMER_MEMBER("a transaction's offsets are refused by their group"),
  ENDED_AMONG_MARKERS("a process ends while it writes markers"),
  LINK_DELAYS("a marker or verification is delayed"),
  LINK_DOUBLES("a marker or verification is duplicated"),
  LINK_LOSES("a marker or verification is lost"),
  // From here on, only in clusters.
  CONTROLLER_ELECTED("a controller is elected"),
  LEADER_ELECTED("a partition gets another leader"),
  ELIGIBLE_ELECTED("an eligible replica outside the ISR is elected"),
  ISR_SHRUNK("an ISR shrinks"),
  ISR_GROWN("an ISR grows"),
  ISR_BELOW_MINIMUM("an ISR falls below its minimum"),
  BROKER_FENCED("a broker is fenced"),
  TRUNCATED("a follower truncates its log"),
  VOTER_ADDED("a voter is added"),
  VOTER_REMOVED("a voter is removed"),
  DISK_DESTROYED("a disk is permanently replaced by an empty one"),
  DISK_OUTDATED("a disk is permanently replaced by an older one"),
  REPLICA_DAMAGED("a replica's records are corrupted"),
  OLDER_DUPLICATE("a retry after more than five batches is recognized"),
  LEADERS_CHANGED_BY_PLAN("a planned leader change during writes with acks=1"),
  OUTAGE_BORNE("writes continue during an outage"),

  // From here on, only with an operator.
  MOVE_ACCEPTED("a reassignment is accepted"),
  MOVE_REDIRECTED("a reassignment gets another target"),
  MOVE_CANCELLED("a reassignment is cancelled"),
  REPLICA_REMOVED("a replica is removed"),
  MOVE_THROTTLED("a throttle slows a reassignment"),
  DIRECTORY_ACCEPTED("a move between directories is accepted"),
  DIRECTORY_CHANGED("a replica is found in its new directory"),
  SENT_TO_FOLLOWER("a leader redirects a consumer to a follower"),
  SENT_BACK_TO_LEADER("a follower redirects a consumer to the leader"),
  READ_NEARBY("a follower serves the newest record"),
  ROLLED_BACK("a node is rolled back to the previous release"),
  LEVEL_REFUSED("the feature level is refused"),
  LEVEL_RAISED("the feature level is raised"),
  REPLICATED("one node has grown to three"),
  NODE_REMOVED("a node is drained and removed"),
  DEAD_NODE_REMOVED("a dead node's replicas are rebuilt"),
  ALONE_AGAIN("the last node runs on its own"),
  ROLLED("writes continue during a rolling restart"),

  // From here on, only in secured clusters.
  LOGIN_REFUSED("a wrong password is refused"),
  USER_IS_NO_NODE("a user is denied a node's connection"),
  ACL_DELETED("an ACL is deleted"),
  ACL_ALLOWS("an ACL allows a topic"),
  ACL_LACKS("a topic is refused for lack of an ACL"),

  QUEUE_DELIVERED("a worker gets a record"),
  QUEUE_LAST_ATTEMPT("a worker gets a record's last attempt"),
  QUEUE_DEAD_LETTER("a dead letter is read"),
  // From here on, only required of the seeds with mixed features.
  ELECTED_UNCLEANLY("a leader is elected uncleanly"),
  QUORUM_RECOVERED("a lost quorum is recovered"),
  RECORDS_LOST("an elected log lacks committed records"),
  COORDINATOR_STATE_LOST("an elected log lacks a coordinator's records"),
  ANY_REPLICA_DAMAGED("a replica of any kind is corrupted"),
  INTERNAL_REPLICA_DAMAGED("a replica of an internal topic is corrupted"),
  JOURNAL_DAMAGED("a journal loses recent groups"),
  EXTENTS_STORED("a segment's extents are stored"),
  JOURNAL_READ("a running broker reads from the journal"),
  EXTENTS_SORTED("a segment with stored extents is sorted"),
  START_WITH_BACKLOG("startup finds stored extents"),
  JOURNAL_OVERLAPPED("journal writes overlap"),
  APPEND_IN_FRAMES("a large append takes several journal frames"),
  TOPIC_CONFIGURED("a topic's config changes"),
  TOPIC_RECREATED("a topic's name gets another id"),
  QUEUE_CONFIGURED("a running queue's config changes"),
  QUEUE_RESET("a queue's offsets are reset"),
  QUEUE_UNSYNCED("a queue's topic with flush.messages loses records"),
  PRODUCER_ID_RENEWED("a transactional producer has used up its epochs"),
  TWO_OUTAGES_BORNE("writes continue with faults of two nodes"),
  CLOCK_JUMPED("a broker's clock jumps"),
  PRODUCER_EXPIRED("a log has records of an expired producer"),
  REMOTE_READ("a consumer gets a record that its leader has only in the store"),
  REMOTE_LOOKUP("an uploaded record is found by its time"),
  REMOTE_ABORTED("an object has aborted records"),
  REMOTE_UNMARKED("the store ends within a transaction"),
  REMOTE_EXPIRED("retention deletes uploaded records"),
  REMOTE_COMPACTED("compaction removes uploaded records"),
  REMOTE_ADOPTED("a manifest is adopted after a recovery"),
  REMOTE_PURGED("an object of a deleted topic is deleted"),
  TIERING_ENDED("a topic with uploaded records stops being tiered"),
  HOLD_RELEASED("retention deletes records that a topic's holds have read");

  private final String description;

  CoveragePoint(String message) {
    this.description = message;
  }

  public String description() {
    return description;
  }

  private Seeds range() {
    if (compareTo(ELECTED_UNCLEANLY) >= 0) {
      return Seeds.MIXED;
    }
    if (compareTo(QUEUE_DELIVERED) >= 0) {
      return Seeds.QUEUES;
    }
    if (compareTo(LOGIN_REFUSED) >= 0) {
      return Seeds.SECURITY;
    }
    if (compareTo(MOVE_ACCEPTED) >= 0) {
      return Seeds.OPERATIONS;
    }
    if (compareTo(CONTROLLER_ELECTED) >= 0) {
      return Seeds.CLUSTERS;
    }
    return compareTo(COMMITTED_IN_OLDER_PROTOCOL) >= 0 ? Seeds.TRANSACTIONS : Seeds.PLAIN;
  }

  /// Those that a range of seeds has to meet, and that did not happen.
  public static Set<CoveragePoint> missing(SortedMap<String, Long> counts, Seeds range) {
    Set<CoveragePoint> missing = EnumSet.allOf(CoveragePoint.class);
    missing.removeIf(each -> each.range() != range);
    missing.removeIf(each -> counts.getOrDefault(each.description, 0L) > 0);
    return missing;
  }

  /// How often each happened, a line each.
  static List<String> lines(SortedMap<String, Long> counts) {
    List<String> lines = new ArrayList<>();
    for (CoveragePoint each : values()) {
      lines.add("%9d  %s".formatted(counts.getOrDefault(each.description, 0L), each.description));
    }
    return lines;
  }
}
