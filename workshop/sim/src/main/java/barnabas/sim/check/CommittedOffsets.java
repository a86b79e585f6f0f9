package barnabas.sim.check;

import barnabas.client.TopicPartition;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.TxnOffsetCommitRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Checks that a group's committed offset behaves as a register. OffsetFetch returns the last
/// commit that was acknowledged before the request, or one that is concurrent or has an unknown
/// outcome. The offset never goes back by itself, and a rejected commit has no effect.
///
/// A hold without a commit gets the log start offset, and a hold may be moved past offsets that
/// have nothing to read.
public final class CommittedOffsets implements Checker {
  private static final String PROMISE = "committed offsets never regress";
  private static final long NEVER = Long.MAX_VALUE;
  private static final long NONE = -1;

  /// No client waits longer for a response.
  private static final long ASKING_NANOS_MAX = 200_000_000_000L;

  private final Map<String, Map<TopicPartition, List<Write>>> groups = new TreeMap<>();

  /// Groups that are left to [OffsetsGoWithRecords].
  private final Set<String> transactional = new HashSet<>();

  private long nowNanos;

  private final Topics topics;

  public CommittedOffsets(Topics topics) {
    this.topics = topics;
  }

  @Override
  public void exchanged(Exchange exchange) {
    nowNanos = exchange.nowNanos();
    if (exchange.request() instanceof OffsetCommitRequest request) {
      if (exchange.leaves()) {
        begin(exchange, request);
      } else if (exchange.response() instanceof OffsetCommitResponse response) {
        end(exchange, request, response);
      }
    } else if (exchange.request() instanceof TxnOffsetCommitRequest request) {
      transactional.add(request.groupId());
    } else if (exchange.response() instanceof OffsetFetchResponse response) {
      for (OffsetFetchResponse.OffsetFetchResponseGroup group : response.groups()) {
        if (group.errorCode() == ErrorCode.NONE.code()) {
          fetched(exchange, group);
        }
      }
    }
  }

  private void begin(Exchange exchange, OffsetCommitRequest request) {
    for (OffsetCommitRequest.OffsetCommitRequestTopic topic : request.topics()) {
      for (OffsetCommitRequest.OffsetCommitRequestPartition p : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), p.partitionIndex());
        writes(request.groupId(), name)
            .add(
                new Write(
                    exchange.connection(),
                    exchange.correlationId(),
                    p.committedOffset(),
                    exchange.nowNanos(),
                    NEVER,
                    false));
      }
    }
  }

  private void end(Exchange exchange, OffsetCommitRequest request, OffsetCommitResponse response) {
    for (OffsetCommitResponse.OffsetCommitResponseTopic topic : response.topics()) {
      for (OffsetCommitResponse.OffsetCommitResponsePartition p : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), p.partitionIndex());
        settle(exchange, writes(request.groupId(), name), ErrorCode.of(p.errorCode()));
      }
    }
  }

  private static void settle(Exchange exchange, List<Write> writes, ErrorCode code) {
    for (int i = writes.size() - 1; i >= 0; i--) {
      Write write = writes.get(i);
      if (write.connection == exchange.connection()
          && write.correlationId == exchange.correlationId()) {
        if (code == ErrorCode.NONE) {
          Write done = write.done(exchange.nowNanos());
          writes.set(i, done);
          forgetHidden(writes, done);
        } else if (isRefusal(code)) {
          writes.remove(i);
        } else if (code == ErrorCode.NOT_COORDINATOR
            || code == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
          writes.set(i, write.over(exchange.nowNanos()));
        }
        return;
      }
    }
  }

  /// Forgets the commits that this one supersedes, once no pending fetch can still return them.
  private static void forgetHidden(List<Write> writes, Write done) {
    long hiddenNanos = Math.min(done.sentNanos, done.doneNanos - ASKING_NANOS_MAX);
    writes.removeIf(write -> write.doneNanos < hiddenNanos);
  }

  private static boolean isRefusal(ErrorCode code) {
    return switch (code) {
      case ILLEGAL_GENERATION,
          UNKNOWN_MEMBER_ID,
          REBALANCE_IN_PROGRESS,
          FENCED_INSTANCE_ID,
          STALE_MEMBER_EPOCH ->
          true;
      default -> false;
    };
  }

  private void fetched(Exchange exchange, OffsetFetchResponse.OffsetFetchResponseGroup group) {
    for (OffsetFetchResponse.OffsetFetchResponseTopics topic : group.topics()) {
      for (OffsetFetchResponse.OffsetFetchResponsePartitions p : topic.partitions()) {
        if (p.errorCode() == ErrorCode.NONE.code()) {
          check(
              group.groupId(),
              new TopicPartition(topic.name(), p.partitionIndex()),
              p.committedOffset(),
              exchange.sentNanos());
        }
      }
    }
  }

  @Override
  public void ended(ClusterSnapshot inventory) {
    groups.forEach(
        (group, partitions) ->
            partitions
                .keySet()
                .forEach(name -> check(group, name, inventory.committed(group, name), nowNanos)));
  }

  /// Checks that a fetch sent at `askedNanos` may return this offset.
  private void check(String group, TopicPartition name, long offset, long askedNanos) {
    List<Write> writes = writes(group, name);
    boolean mayHaveNone =
        writes.stream().noneMatch(write -> write.sure && write.doneNanos < askedNanos);
    long below =
        writes.stream()
            .filter(write -> write.offset <= offset)
            .filter(write -> writes.stream().noneMatch(w -> hides(w, write, askedNanos)))
            .mapToLong(Write::offset)
            .max()
            .orElse(NONE);
    boolean legal = offset == NONE ? mayHaveNone : below == offset;
    if (!legal && offset != NONE && topics.holds().isHold(name.topic(), group)) {
      legal = mayHaveNone && offset <= topics.holds().highestStart(name);
      if (!legal && below != NONE) {
        String how = "group %s was moved from %d to %d in %s".formatted(group, below, offset, name);
        HoldsAreKept.requireUnreadable(topics, new HoldModel.Passed(name, below, offset, how));
        return;
      }
    }
    if (!legal && !transactional.contains(group)) {
      throw new Violation(
          PROMISE,
          "offset of group %s for %s is %d, expected one of %s"
              .formatted(group, name, offset, writes));
    }
  }

  private static boolean hides(Write later, Write earlier, long askedNanos) {
    return later.sure && earlier.doneNanos < later.sentNanos && later.doneNanos < askedNanos;
  }

  private List<Write> writes(String group, TopicPartition name) {
    return groups
        .computeIfAbsent(group, g -> new TreeMap<>())
        .computeIfAbsent(name, n -> new ArrayList<>());
  }

  /// A commit.
  ///
  /// @param doneNanos when its response was seen, or [#NEVER]
  /// @param sure whether it was acknowledged; otherwise it has taken effect or never will
  private record Write(
      long connection,
      int correlationId,
      long offset,
      long sentNanos,
      long doneNanos,
      boolean sure) {
    Write done(long nanos) {
      return new Write(connection, correlationId, offset, sentNanos, nanos, true);
    }

    /// The coordinator failed before or after it applied the commit: its response does not show
    /// which.
    Write over(long nanos) {
      return new Write(connection, correlationId, offset, sentNanos, nanos, false);
    }
  }
}
