package barnabas.tools.reassignment;

import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.wire.DescribeLogDirsResponse.DescribeLogDirsResult;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Snapshot of one broker's log directories, their replicas, and the moves between them.
final class BrokerDirectories {
  private final SortedMap<String, DescribeLogDirsResult> directories = new TreeMap<>();
  private final SortedMap<TopicPartition, Stored> replicas = new TreeMap<>();
  private final SortedMap<TopicPartition, Stored> copies = new TreeMap<>();

  BrokerDirectories(List<DescribeLogDirsResult> results) {
    for (DescribeLogDirsResult directory : results) {
      directories.put(directory.logDir(), directory);
      for (var topic : directory.topics()) {
        for (var one : topic.partitions()) {
          var name = new TopicPartition(topic.name(), one.partitionIndex());
          (one.isFutureKey() ? copies : replicas)
              .put(name, new Stored(name, directory.logDir(), one.partitionSize()));
        }
      }
    }
  }

  /// A replica or future replica in a directory.
  record Stored(TopicPartition partition, String path, long bytes) {}

  /// A move between directories, planned or under way.
  record Transfer(Stored replica, String to, long leftBytes) {}

  Collection<Stored> replicas() {
    return replicas.values();
  }

  /// The moves in progress for these replicas.
  List<Transfer> underWay(Collection<Stored> among) {
    List<Transfer> moves = new ArrayList<>();
    for (Stored replica : among) {
      Stored copy = copies.get(replica.partition);
      if (copy != null) {
        moves.add(new Transfer(replica, copy.path, replica.bytes - copy.bytes));
      }
    }
    return moves;
  }

  /// Whether a replica is in that directory, or has left the broker. One that is not listed may
  /// also be in a directory that has failed.
  boolean hasArrived(TopicPartition partition, String path) {
    Stored replica = replicas.get(partition);
    return replica == null
        ? directories.values().stream().allMatch(BrokerDirectories::isOnline)
        : replica.path.equals(path);
  }

  /// The broker's spelling of an online directory's path.
  String path(String given) {
    var directory = directories.get(given.replaceFirst("(?<=.)/+$", ""));
    if (directory == null) {
      throw new ToolFailure(
          "the broker has no log directory %s; its directories are %s"
              .formatted(given, directories.keySet()));
    }
    if (!isOnline(directory)) {
      throw new ToolFailure("log directory " + given + " is offline; the broker's log says why");
    }
    return directory.logDir();
  }

  /// Moves for these replicas, the largest first. A move in progress keeps its directory if it may.
  ///
  /// @param to null for whichever other directory has the most space left
  List<Transfer> plan(List<Stored> chosen, @Nullable String to) {
    List<Transfer> moves = new ArrayList<>(underWay(chosen));
    moves.removeIf(move -> to != null && !to.equals(move.to));
    Set<Stored> left = new LinkedHashSet<>(chosen);
    moves.forEach(move -> left.remove(move.replica));
    SortedMap<String, Long> space = freeBytes();
    for (Stored replica :
        left.stream().sorted(Comparator.comparingLong(Stored::bytes).reversed()).toList()) {
      if (!replica.path.equals(to)) {
        moves.add(new Transfer(replica, take(space, replica, to), replica.bytes));
      } else if (copies.containsKey(replica.partition)) {
        moves.add(new Transfer(replica, replica.path, 0));
      }
    }
    return moves;
  }

  /// The free space of each directory that accepts replicas, after the current moves complete.
  private SortedMap<String, Long> freeBytes() {
    SortedMap<String, Long> space = new TreeMap<>();
    for (DescribeLogDirsResult one : directories.values()) {
      if (isOnline(one) && !one.isCordoned()) {
        space.put(one.logDir(), one.totalBytes() > 0 ? one.usableBytes() : Long.MAX_VALUE);
      }
    }
    underWay(replicas())
        .forEach(move -> space.computeIfPresent(move.to, (_, free) -> free - move.leftBytes));
    return space;
  }

  private static String take(SortedMap<String, Long> space, Stored replica, @Nullable String to) {
    var best =
        space.entrySet().stream()
            .filter(
                one -> to == null ? !one.getKey().equals(replica.path) : one.getKey().equals(to))
            .max(Map.Entry.comparingByValue())
            .orElseThrow(
                () ->
                    new ToolFailure(
                        to == null
                            ? "the broker has no other log directory that accepts replicas"
                            : "log directory " + to + " is cordoned"));
    if (best.getValue() < replica.bytes) {
      throw new ToolFailure(
          "%s would have no space for %s (%s)"
              .formatted(best.getKey(), replica.partition, Sizes.format(replica.bytes)));
    }
    best.setValue(best.getValue() - replica.bytes);
    return best.getKey();
  }

  private static boolean isOnline(DescribeLogDirsResult directory) {
    return directory.errorCode() == ErrorCode.NONE.code();
  }
}
