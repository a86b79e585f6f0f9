package barnabas.broker.measure;

import barnabas.broker.peer.FindLags;
import barnabas.broker.peer.FindLags.Known;
import barnabas.broker.peer.FindLags.Question;
import barnabas.broker.peer.LagsFound;
import barnabas.broker.peer.LagsFound.Finding;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.replica.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers a lag poll's queries for the partitions of one loop. Created on the polling loop, then
/// handed over to the partitions' loop.
///
/// Records of unknown age are read one at a time, up to a limit.
final class LagQueries {
  private final Shard owner;
  private final RemoteAges remoteAges;
  private final long sinceNanos;
  private final int readsMax;
  private final List<Question> questions = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();
  private int reads;

  private LagQueries(Shard owner, RemoteAges remoteAges, FindLags wanted) {
    this.owner = owner;
    this.remoteAges = remoteAges;
    this.sinceNanos = wanted.sinceNanos();
    this.readsMax = Math.min(wanted.readsMax(), LagPoll.READS_MAX);
  }

  /// Asks the loops of this broker.
  ///
  /// @param remoteAges those of each loop
  /// @param done called on the asking loop
  static void ask(
      Shard asking,
      List<RemoteAges> remoteAges,
      FindLags wanted,
      Consumer<? super LagsFound> done) {
    SortedMap<Integer, LagQueries> byLoop = new TreeMap<>();
    for (Question question : wanted.questions()) {
      Shard owner = asking.owner(question.topicId(), question.partition());
      byLoop
          .computeIfAbsent(
              owner.number(), loop -> new LagQueries(owner, remoteAges.get(loop), wanted))
          .questions
          .add(question);
    }
    ResultCollector.<LagQueries, LagsFound>all(
        List.copyOf(byLoop.values()),
        (each, answer) -> each.handOver(asking, answer),
        all -> done.accept(sum(all)));
  }

  private void handOver(Shard asking, Consumer<LagsFound> answer) {
    asking.query(
        owner, () -> answerFrom(0, found -> owner.query(asking, () -> answer.accept(found))));
  }

  private static LagsFound sum(List<LagsFound> all) {
    return new LagsFound(
        all.stream().mapToInt(LagsFound::reads).max().orElse(0),
        all.stream().flatMap(each -> each.findings().stream()).toList());
  }

  private void answerFrom(int first, Consumer<LagsFound> done) {
    for (int i = first; i < questions.size(); i++) {
      Question question = questions.get(i);
      Partition partition = owner.partitions().find(question.topicId(), question.partition());
      PartitionLog log = partition == null ? null : partition.log();
      if (partition == null || log == null || !partition.isLeading()) {
        continue;
      }
      OldestUnread oldest = knownOldest(question, partition);
      if (!oldest.settled() && partition.isOnlyRemote(oldest.offset())) {
        oldest = remoteOldest(question.known(), partition, oldest.offset());
      } else if (oldest.offset() < partition.highWatermark()
          && !oldest.settled()
          && reads < readsMax) {
        int next = i + 1;
        read(question, partition, oldest.offset(), () -> answerFrom(next, done));
        return;
      }
      add(question, partition, oldest);
    }
    done.accept(new LagsFound(reads, List.copyOf(findings)));
  }

  /// A group that keeps reading gets the age of the record that it wanted at an earlier poll.
  private OldestUnread remoteOldest(@Nullable Known known, Partition partition, long offset) {
    remoteAges.request(partition, offset);
    if (remoteAges.found(partition, offset) instanceof OldestUnread found
        && (found.settled() || found.offset() > offset)) {
      return found;
    } else if (known == null || known.oldestOffset() > offset) {
      return OldestUnread.at(offset);
    }
    OldestUnread earlier = remoteAges.found(partition, known.oldestOffset());
    return new OldestUnread(
        offset,
        earlier != null && earlier.settled() ? earlier.timestampMs() : known.oldestTimestampMs(),
        false);
  }

  /// Skips batches that do not count as lag, and leaves half of the reads for the first batches of
  /// other queries. It continues by a message, so that cached records do not grow the stack.
  private void read(Question question, Partition partition, long offset, Runnable then) {
    reads++;
    Consumer<OldestUnread> goOn =
        found -> {
          boolean more = found.offset() > offset && found.offset() < partition.highWatermark();
          if (more && reads < readsMax / 2 && !partition.isOnlyRemote(found.offset())) {
            read(question, partition, found.offset(), then);
          } else {
            add(question, partition, found);
            then.run();
          }
        };
    OldestUnread.find(
        owner,
        partition,
        offset,
        found -> owner.loop().post(() -> owner.query(owner, () -> goOn.accept(found))));
  }

  private void add(Question question, Partition partition, OldestUnread found) {
    PartitionLog log = partition.log();
    if (log == null || !partition.isLeading()) {
      return;
    }
    if (partition.highWatermark() < question.committed()
        && question.committed() <= log.endOffset()) {
      // A new leader has yet to learn how much is committed.
      return;
    }
    long nowMs = owner.loop().wallMs();
    OldestUnread oldest =
        found.offset() < partition.startOffset() ? OldestUnread.at(partition.startOffset()) : found;
    long appendedBytes = partition.counts().read().bytes();
    boolean behind = oldest.offset() < partition.highWatermark();
    DeletionEstimate retaining =
        question.holds()
            ? HoldEstimate.of(partition, log, oldest, nowMs)
            : RetentionEstimate.of(partition, log, oldest);
    RetentionEstimate.End end =
        behind
            ? retaining.end(nowMs, bytesPerSecond(question.known(), appendedBytes))
            : RetentionEstimate.End.NONE;
    findings.add(
        new Finding(
            question.slot(),
            partition.startOffset(),
            partition.highWatermark(),
            oldest.offset(),
            oldest.timestampMs(),
            oldest.settled(),
            end.atMs(),
            end.reason(),
            behind && retaining.isSoon(nowMs),
            appendedBytes,
            keepsUnreadable(question, partition, oldest.offset())
                ? partition.leadership().leaderEpoch()
                : -1));
  }

  /// Whether a hold is about to keep offsets beyond the retention that have only markers and
  /// aborted records. An offset from before an unclean election may be after the hold's own.
  private boolean keepsUnreadable(Question question, Partition partition, long readableOffset) {
    return question.holds()
        && question.committed() == partition.hold().offset()
        && question.committed() >= partition.startOffset()
        && question.committed() < readableOffset
        && partition.log() instanceof PartitionLog log
        && HoldEstimate.ofFirstHeld(partition, log, question.committed())
            instanceof HoldEstimate first
        && first.usual().isSoon(owner.loop().wallMs());
  }

  /// The last poll's result, if it is still valid. A group is not moved by it, since another leader
  /// may have given it.
  private OldestUnread knownOldest(Question question, Partition partition) {
    Known known = question.known();
    long first = Math.max(question.committed(), partition.startOffset());
    return known != null
            && known.committed() <= first
            && first <= known.oldestOffset()
            && !keepsUnreadable(question, partition, known.oldestOffset())
        ? new OldestUnread(known.oldestOffset(), known.oldestTimestampMs(), known.oldestSettled())
        : OldestUnread.at(first);
  }

  private double bytesPerSecond(@Nullable Known known, long appendedBytes) {
    return known == null || sinceNanos <= 0
        ? 0
        : (appendedBytes - known.appendedBytes()) * 1_000_000_000.0 / sinceNanos;
  }
}
