package barnabas.broker.coordination;

import barnabas.broker.peer.HoldRevoked;
import barnabas.broker.peer.RevokeHold;
import barnabas.broker.shard.BrokerCalls;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.link.Service;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.replica.Partition;
import barnabas.replica.model.HoldState;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends one loop's revocations of holds to the partitions' leaders, and serves them there. See
/// `HoldLink.revoke`. Owned by that loop.
///
/// A leader answers only if its metadata is as new as the coordinator's. So its next poll goes to
/// this coordinator, and not to a former one that still has the higher offset.
public final class HoldRevocations {
  private static final long TIMEOUT_MS = 2_000;
  private static final long RETRY_MS = 100;

  /// Clients repeat a request that fails after this time.
  private static final long ATTEMPTS_MS_MAX = 3_000;

  private static final long UNKNOWN = -1;

  private final Shard shard;
  private @Nullable BrokerCalls calls;

  HoldRevocations(Shard shard) {
    this.shard = shard;
  }

  /// @param onlyAsks whether only the log start offsets are wanted
  void ask(
      Uuid topicId,
      SortedSet<Integer> partitions,
      boolean onlyAsks,
      Consumer<Map<Integer, Long>> answered,
      Runnable failed) {
    var request = new RevokeHold(shard.imageIndex(), topicId, List.copyOf(partitions), onlyAsks);
    var attempts = new Attempts(request, answered);
    shard
        .loop()
        .after(
            ATTEMPTS_MS_MAX,
            () -> {
              if (attempts.end()) {
                failed.run();
              }
            });
    attempts.ask();
  }

  /// Revokes the holds of this broker's replicas.
  ///
  /// @param answer called on the shard's loop
  public static void serve(Shard shard, RevokeHold request, Consumer<? super HoldRevoked> answer) {
    if (shard.imageIndex() < request.metadataIndex()) {
      answer.accept(new HoldRevoked(List.of()));
      return;
    }
    ResultCollector.<Integer, Long>all(
        request.partitions(),
        (index, done) -> {
          Shard owner = shard.owner(request.topicId(), index);
          shard.send(
              owner,
              () ->
                  revoke(
                      owner, request, index, start -> owner.send(shard, () -> done.accept(start))));
        },
        starts -> answer.accept(new HoldRevoked(starts)));
  }

  private static void revoke(Shard owner, RevokeHold request, int index, Consumer<Long> done) {
    if (owner.partitions().find(request.topicId(), index) instanceof Partition partition
        && partition.holds() instanceof HoldState holds) {
      Runnable answer =
          () -> done.accept(partition.isLeading() ? partition.startOffset() : UNKNOWN);
      if (request.onlyAsks()) {
        answer.run();
      } else {
        holds.revoke(owner.loop().nanos());
        holds.afterRemovals(answer);
      }
    } else {
      done.accept(UNKNOWN);
    }
  }

  private void call(int brokerId, RevokeHold request, Consumer<List<Long>> starts) {
    if (brokerId == shard.links().nodeId()) {
      serve(shard, request, answer -> starts.accept(answer.startOffsets()));
      return;
    }
    if (calls == null) {
      calls = new BrokerCalls(shard, Service.MONITORING, TIMEOUT_MS);
    }
    calls.call(
        brokerId,
        request,
        HoldRevoked.class,
        answer -> starts.accept(answer.startOffsets()),
        () -> starts.accept(List.of()));
  }

  /// Asks until all leaders have answered, or the time is up.
  private final class Attempts {
    private final RevokeHold request;
    private final Consumer<Map<Integer, Long>> answered;
    private final Map<Integer, Long> starts = new HashMap<>();

    /// The partitions whose leaders have not answered yet.
    private final SortedSet<Integer> open;

    private boolean ended;

    Attempts(RevokeHold request, Consumer<Map<Integer, Long>> answered) {
      this.request = request;
      this.answered = answered;
      this.open = new TreeSet<>(request.partitions());
    }

    /// @return false if it had ended before
    boolean end() {
      boolean wasRunning = !ended;
      ended = true;
      return wasRunning;
    }

    void ask() {
      ResultCollector.<Map.Entry<Integer, List<Integer>>, Boolean>all(
          List.copyOf(byLeader().entrySet()),
          (leader, done) ->
              call(
                  leader.getKey(),
                  request.withPartitions(leader.getValue()),
                  given -> {
                    note(leader.getValue(), given);
                    done.accept(true);
                  }),
          _ -> {
            if (open.isEmpty() && end()) {
              answered.accept(starts);
            } else if (!ended) {
              shard.loop().after(RETRY_MS, this::ask);
            }
          });
    }

    /// A partition without a leader needs no revocation: its next leader begins by holding all.
    private SortedMap<Integer, List<Integer>> byLeader() {
      boolean mayCall = Features.reached(shard.image(), Features.LEADER_HOLDS_LEVEL);
      SortedMap<Integer, List<Integer>> byLeader = new TreeMap<>();
      for (int index : List.copyOf(open)) {
        PartitionState state = shard.image().partition(new PartitionId(request.topicId(), index));
        if (state == null || state.leaderless()) {
          open.remove(index);
        } else if (mayCall || state.leader() == shard.links().nodeId()) {
          byLeader.computeIfAbsent(state.leader(), _ -> new ArrayList<>()).add(index);
        } else {
          open.remove(index);
          starts.put(index, UNKNOWN);
        }
      }
      return byLeader;
    }

    private void note(List<Integer> asked, List<Long> given) {
      for (int i = 0; given.size() == asked.size() && i < asked.size(); i++) {
        open.remove(asked.get(i));
        if (given.get(i) != UNKNOWN) {
          starts.put(asked.get(i), given.get(i));
        }
      }
    }
  }
}
