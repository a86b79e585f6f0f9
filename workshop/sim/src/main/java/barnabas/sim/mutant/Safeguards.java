package barnabas.sim.mutant;

import static barnabas.sim.mutant.Mutation.callsInstead;
import static barnabas.sim.mutant.Mutation.does;
import static barnabas.sim.mutant.Mutation.gives;
import static barnabas.sim.mutant.Mutation.leavesOut;
import static barnabas.sim.mutant.Safeguard.late;
import static barnabas.sim.mutant.Safeguard.soon;
import static barnabas.sim.mutant.Safeguard.unsynced;

import java.util.List;
import java.util.stream.Stream;

/// The list of all mutation tests. Each [Safeguard] removes one safety mechanism from the product,
/// to verify that the simulator detects the resulting bug.
public final class Safeguards {
  private static final List<Safeguard> STORAGE =
      List.of(
          late(
              "acknowledge after the sync, not after the write",
              gives("log.LogSettings", "synced", 0),
              leavesOut("log.AppendQueue", "flushRelaxed", "syncNow", null)),
          late(
              "sync recovered data before serving it",
              leavesOut("log.recovery.LogRecovery", "*", "sync", null),
              leavesOut("log.recovery.SegmentRecovery", "*", "sync", null),
              leavesOut("log.recovery.SegmentRecovery", "scanFile", "add", null),
              leavesOut("log.recovery.DirectoryRecovery", "recover", "finish", null),
              leavesOut("log.file.LogMetadata", "confirm", "finish", null)),
          late(
              "treat a failed sync as a disk failure",
              does("log.cache.Flush", "performAll", "sync", "syncAllAgain"),
              does("log.file.ChecksummedFile", "write", "sync", "syncAgain"),
              does("quorum.LogFile", "*", "sync", "syncAgain")),
          soon(
              "replay the journal at startup",
              gives("log.recovery.DirectoryRecovery", "replay", null)),
          late(
              "verify checksums after a crash",
              gives("log.file.FrameHeader", "checksum", 0),
              gives("log.file.FileWindow", "crcIsValid", 1)),
          late(
              "remove the clean-shutdown markers at startup",
              leavesOut("log.file.Checkpoint", "removeCleanMark", "mark", null),
              leavesOut("log.journal.JournalReplay", "finish", "write", null)),
          late("verify indexes at startup", gives("log.file.BlockFile", "crc", 0)),

          // A start notices the older epochs that a lost rename leaves.
          soon(
              "sync a rename, or notice older epochs",
              leavesOut("log.file.ChecksummedFile", "replace", "sync", null),
              gives("log.recovery.EpochRecovery", "isOlder", 0)),
          soon(
              "sync the directory entry of a new segment",
              leavesOut("log.Segments", "create", "sync", null)),
          late(
              "sync the retained records before a truncation",
              does("log.AppendQueue", "notifyIfIdle", "sync", "flushInsteadOfSync"),
              does("log.AppendQueue", "notifyIfIdle", "allMatch", "takeFlushedForSynced"),
              leavesOut("log.recovery.LogCut", "*", "sync", null)),
          late(
              "persist the log start offset before reporting it",
              leavesOut("log.LogChanges", "moveStartNow", "store", null)),
          late(
              "store the extents before the journal's start moves",
              leavesOut("log.cache.Flush", "index", "storeExtents", null)),
          late(
              "sync the write cache before a truncation",
              leavesOut("log.AppendQueue", "notifyIfIdle", "sync", null),
              leavesOut("log.AppendQueue", "notifyIfIdle", "allMatch", 1)),
          late(
              "reserve disk space before the acknowledgement",
              gives("log.cache.SpaceReserve", "usableBytes", Long.MAX_VALUE / 2)),
          late(
              "keep a cached page until its readers have finished",
              gives("log.cache.PagePool", "pin", null),
              gives("log.cache.PagePool", "unpin", null)),
          unsynced("sync partition files before trimming the journal", ".*\\.log"),
          unsynced("write the journal with direct I/O", "journal.*"));

  private static final List<Safeguard> SUMMARIES =
      List.of(
          late(
              "summaries: mark a slot as loaded before the files change",
              does("log.directory.LogLoader", "mark", "markLoaded", "skipMark")),
          late(
              "summaries: sync a small log's folder before its slot is marked",
              leavesOut("log.recovery.LogCreation", "write", "add", null)),
          late(
              "summaries: replay the journal into small logs",
              gives("log.recovery.SummaryRecovery", "replay", null)),
          unsynced("summaries: sync a cell before its slot", "small-logs").slow(),
          unsynced("summaries: sync the slots", "summaries").slow());

  private static final List<Safeguard> COMPACTION =
      List.of(
          late(
              "keep a tombstone for delete.retention.ms",
              leavesOut("log.compaction.BatchCompaction", "left", "hasDeleteHorizon", 1)),
          late(
              "keep producer state when compacting",
              leavesOut("log.compaction.BatchCompaction", "left", "binarySearch", -1)),
          late(
              "read a run with a latest record when compacting",
              gives("log.compaction.BatchRuns", "retain", null)),
          late(
              "sync compacted segments' names before the swap",
              leavesOut("log.file.SegmentSwap", "run", "sync", null),
              leavesOut("log.file.SegmentSwap", "finish", "sync", null)),
          late(
              "finish an interrupted compaction at startup",
              gives("log.file.SegmentSwap", "settle", null)),
          unsynced("sync a compacted segment before the swap", ".*\\.cleaned"));

  private static final List<Safeguard> PRODUCERS =
      List.of(
          late(
              "fail appends that were rolled back",
              gives("replica.leader.ParkedAppends", "refuseAfter", null)),
          late(
              "reject appends during a rollback",
              leavesOut("replica.leader.Appender", "admit", "refusal", null)),
          late(
              "reject batches that follow a rejected batch",
              gives("replica.leader.RefusedProducers", "followsRefused", 0)),
          soon("detect duplicate batches", gives("log.producer.ProducerEntry", "duplicate", null)),
          soon(
              "remember producers across a restart",
              gives("log.producer.ProducerRecovery", "replay", null),
              leavesOut("log.producer.ProducerStates", "of", "put", null)),
          soon(
              "allocate each producer id once",
              leavesOut("metadata.image.ImageBuilder", "apply", "nextProducerId", 0)),
          late(
              "keep a request's bytes until its batch is durable",
              does(
                  "broker.api.records.PendingProduce", "answer", "abandonBuffer", "useBytesAgain")),
          soon(
              "respond in request order",
              callsInstead("broker.session.InFlight", "takeAnswered", "peekFirst", "peekLast"),
              callsInstead("broker.session.InFlight", "takeAnswered", "removeFirst", "removeLast")),
          late(
              "move a connection only when no request is in flight",
              leavesOut("broker.session.SessionMove", "moveIfReady", "isEmpty", 1)));

  private static final List<Safeguard> GROUPS =
      List.of(
          late(
              "fence commits of former generations",
              gives("coordinator.OffsetCommit", "refusal", "NONE"),
              gives("coordinator.CommitOffsets", "refusal", "NONE")),
          soon(
              "give each member its own assignment",
              leavesOut("coordinator.classic.SyncGroup", "assignment", "member", null)),
          soon(
              "hold group responses until they are durable",
              gives("coordinator.engine.Engine", "isCommitted", 1)),
          late(
              "reload groups after a failed load",
              leavesOut("broker.coordination.CoordinatorHost", "load", "after", null)),
          late(
              "expire member sessions",
              gives("coordinator.classic.Rebalances$SessionOwner", "expired", 1)),
          soon(
              "restore members after a restart",
              gives("coordinator.GroupCoordinator", "revive", null)),
          late(
              "expire member sessions after a restart",
              leavesOut("coordinator.GroupCoordinator", "revive", "resume", null)));

  private static final List<Safeguard> CONSUMER_GROUPS =
      List.of(
          late(
              "fence commits of former epochs",
              leavesOut("coordinator.CommitOffsets", "refusal", "mayCommit", 1)),
          soon(
              "assign no partition that another member owns",
              gives("coordinator.consumer.ConsumerGroupRules", "isFree", 1),
              gives("coordinator.consumer.ConsumerGroupRules", "checkExclusive", null)),
          late(
              "wait until a member confirms a revocation",
              leavesOut("coordinator.consumer.Reconciliation", "step", "disjoint", 1)),
          late(
              "restore group epochs after a restart",
              leavesOut("coordinator.ConsumerRecordCodec", "group", "epoch", 0),
              leavesOut("coordinator.ConsumerRecordCodec", "target", "assignmentEpoch", 0)),
          late(
              "continue epochs from the last generation",
              leavesOut("coordinator.consumer.Upgrade", "begun", "generation", 0),
              leavesOut("coordinator.classic.GenerationCommand$TakeOver", "decide", "epoch", 0)),
          late(
              "expire KIP-848 member sessions",
              gives("coordinator.consumer.ConsumerGroups", "lose", 1)),
          late(
              "expire KIP-848 member sessions after a restart",
              leavesOut("coordinator.consumer.ConsumerGroups", "revive", "resume", null)));

  private static final List<Safeguard> METADATA =
      List.of(
          soon("store a topic's configs", gives("metadata.image.ImageBuilder", "setConfig", null)),
          soon("remove a deleted topic", gives("metadata.image.ImageBuilder", "delete", null)),
          unsynced("sync the metadata log before responding", "metadata/.*"));

  private Safeguards() {}

  public static List<Safeguard> all() {
    return Stream.of(
            STORAGE,
            SUMMARIES,
            COMPACTION,
            PRODUCERS,
            GROUPS,
            CONSUMER_GROUPS,
            METADATA,
            TransactionSafeguards.all(),
            ClusterSafeguards.all(),
            OperationsSafeguards.all(),
            SecuritySafeguards.all(),
            QueueSafeguards.all(),
            MixedSafeguards.all(),
            TierSafeguards.all())
        .flatMap(List::stream)
        .toList();
  }
}
