package barnabas.sim.check;

import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupResponse;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Checks that a new group member's epoch or generation is at least as high as any that the group
/// has issued before, across restarts and protocol changes. Otherwise former members would no
/// longer be fenced.
///
/// A group that never committed an offset may be deleted when it is empty, and start over.
public final class EpochsRise implements Checker {
  private static final String PROMISE = "group epochs never decrease";
  private static final int JOINS = 0;

  private final Map<String, TreeMap<Long, Integer>> reported = new TreeMap<>();
  private final Set<String> lasting = new HashSet<>();

  /// Members of the classic protocol, who have an epoch of their own once they are in.
  private final Set<String> known = new HashSet<>();

  @Override
  public void exchanged(Exchange exchange) {
    if (exchange.request() instanceof ConsumerGroupHeartbeatRequest request
        && exchange.response() instanceof ConsumerGroupHeartbeatResponse response
        && response.errorCode() == ErrorCode.NONE.code()
        && request.memberEpoch() >= JOINS) {
      if (request.memberEpoch() == JOINS) {
        check(exchange, request.groupId(), response.memberEpoch());
      }
      report(exchange, request.groupId(), response.memberEpoch());
    } else if (exchange.request() instanceof JoinGroupRequest request
        && exchange.response() instanceof JoinGroupResponse response
        && response.errorCode() == ErrorCode.NONE.code()) {
      if (known.add(response.memberId())) {
        check(exchange, request.groupId(), response.generationId());
      }
      report(exchange, request.groupId(), response.generationId());
    } else if (exchange.request() instanceof OffsetCommitRequest request
        && exchange.response() instanceof OffsetCommitResponse response
        && response.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(partition -> partition.errorCode() == ErrorCode.NONE.code())) {
      lasting.add(request.groupId());
    }
  }

  /// Notes a member that joined before this checker's first exchange.
  public void joinedEarlier(String memberId) {
    known.add(memberId);
  }

  private void report(Exchange exchange, String group, int epoch) {
    TreeMap<Long, Integer> times = reported.computeIfAbsent(group, g -> new TreeMap<>());
    Map.Entry<Long, Integer> last = times.lastEntry();
    if (last == null || last.getValue() < epoch) {
      times.put(exchange.nowNanos(), epoch);
    }
  }

  private void check(Exchange exchange, String group, int epoch) {
    TreeMap<Long, Integer> times = reported.get(group);
    Map.Entry<Long, Integer> before = times == null ? null : times.lowerEntry(exchange.sentNanos());
    if (before != null && lasting.contains(group) && epoch < before.getValue()) {
      throw new Violation(
          PROMISE,
          "group %s has epoch %d, but had epoch %d before"
              .formatted(group, epoch, before.getValue()));
    }
  }
}
