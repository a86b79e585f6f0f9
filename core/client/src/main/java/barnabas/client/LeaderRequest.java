package barnabas.client;

import barnabas.wire.ErrorCode;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// A request that only partition leaders can answer. It is split by leader and retried at the
/// current leaders until all partitions are answered, a non-retriable error occurs, or the time is
/// up. Owned by the client's loop.
///
/// @param <R> a leader's response
/// @param <A> the result for one partition
///
/// @param connections a leader's partitions are divided among this many requests, each on a
///   connection of its own
/// @param call builds the request to the leader of these partitions
/// @param parts extracts each partition's result from a response
record LeaderRequest<R extends ResponseMessage, A>(
    Cluster cluster,
    int connections,
    Function<List<TopicPartition>, Call<R>> call,
    Function<R, List<Part<A>>> parts) {

  LeaderRequest(
      Cluster cluster,
      Function<List<TopicPartition>, Call<R>> call,
      Function<R, List<Part<A>>> parts) {
    this(cluster, 1, call, parts);
  }

  /// Gets all requested results, or fails.
  void ask(Collection<TopicPartition> partitions, Reply<SortedMap<TopicPartition, A>> outcome) {
    partitions.forEach(partition -> cluster.want(partition.topic()));
    SortedSet<TopicPartition> missing = new TreeSet<>(partitions);
    SortedMap<TopicPartition, A> found = new TreeMap<>();
    Runnable start =
        () -> Retrying.until(cluster, reply -> new Attempt(missing, found, reply).start(), outcome);
    if (partitions.stream().anyMatch(each -> cluster.topology().topic(each.topic()) == null)) {
      // A first attempt without metadata would fail, and wait for a whole backoff.
      cluster.afterRefresh(start);
    } else {
      start.run();
    }
  }

  /// The result for one partition in a response.
  record Part<A>(TopicPartition partition, ErrorCode code, A answer) {}

  /// One request to each leader.
  private final class Attempt {
    private final SortedSet<TopicPartition> missing;
    private final SortedMap<TopicPartition, A> found;
    private final Reply<SortedMap<TopicPartition, A>> reply;
    private ErrorCode failure = ErrorCode.NONE;
    private String words = "";
    private int outstanding = 1;

    Attempt(
        SortedSet<TopicPartition> missing,
        SortedMap<TopicPartition, A> found,
        Reply<SortedMap<TopicPartition, A>> reply) {
      this.missing = missing;
      this.found = found;
      this.reply = reply;
    }

    void start() {
      TreeMap<Integer, List<TopicPartition>> leaders = new TreeMap<>();
      for (TopicPartition partition : missing) {
        int leader = cluster.topology().leader(partition);
        leaders.computeIfAbsent(leader, l -> new ArrayList<>()).add(partition);
      }
      leaders.forEach(
          (leader, partitions) -> {
            if (leader == Topology.NO_LEADER) {
              cluster.refresh();
              partitions.forEach(this::withoutLeader);
            } else {
              send(leader, partitions);
            }
          });
      settle();
    }

    private void send(int leader, List<TopicPartition> partitions) {
      int count = Math.min(connections, partitions.size());
      for (int connection = 0; connection < count; connection++) {
        List<TopicPartition> share = new ArrayList<>();
        for (int index = connection; index < partitions.size(); index += count) {
          share.add(partitions.get(index));
        }
        outstanding++;
        cluster.send(leader, connection, call.apply(share), Reply.of(this::learn, this::lost));
      }
    }

    /// Fails immediately if the topic has a non-retriable error, instead of waiting for a leader.
    private void withoutLeader(TopicPartition partition) {
      Topology.Topic topic = cluster.topology().topic(partition.topic());
      boolean hopeless =
          topic != null && topic.error() != ErrorCode.NONE && !topic.error().retriable();
      if (cluster.denial() instanceof Denial denial) {
        fail(denial.code(), denial.words());
      } else if (topic != null && hopeless) {
        fail(topic.error(), "topic " + partition.topic() + " is not available");
      } else {
        fail(
            ErrorCode.LEADER_NOT_AVAILABLE,
            cluster.withMetadataFailure("no leader is known for " + partition));
      }
    }

    private void learn(R response) {
      for (Part<A> part : parts.apply(response)) {
        if (part.code() == ErrorCode.NONE) {
          found.put(part.partition(), part.answer());
          missing.remove(part.partition());
        } else {
          cluster.refresh();
          fail(part.code(), part.code() + " from the leader of " + part.partition());
        }
      }
      settle();
    }

    private void lost(ErrorCode code, String reason) {
      cluster.refresh();
      fail(code, reason);
      settle();
    }

    /// A non-retriable error takes precedence.
    private void fail(ErrorCode code, String reason) {
      if (failure == ErrorCode.NONE || failure.retriable() && !code.retriable()) {
        failure = code;
        words = reason;
      }
    }

    private void settle() {
      outstanding--;
      if (outstanding > 0) {
        return;
      }
      if (failure != ErrorCode.NONE) {
        reply.failed(failure, words);
      } else if (!missing.isEmpty()) {
        reply.failed(ErrorCode.NETWORK_EXCEPTION, "the response has no result for " + missing);
      } else {
        reply.answered(found);
      }
    }
  }
}
