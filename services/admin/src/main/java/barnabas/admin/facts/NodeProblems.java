package barnabas.admin.facts;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.Sizes;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.DiskRow;
import barnabas.wire.DescribeActivityResponse.GroupRow;
import barnabas.wire.DescribeActivityResponse.NodeRow;
import barnabas.wire.DescribeActivityResponse.ProblemRow;
import barnabas.wire.DescribeActivityResponse.TierProblem;
import barnabas.wire.DescribeActivityResponse.UnreadableRow;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The problems in one broker's answer to DescribeActivity: those that the broker lists, and those
/// that its figures show. The commands, the console and the broker's own metrics all derive them
/// here, so they agree, also about a broker of release 0.4.
public final class NodeProblems {
  private static final long FULL_SOON_MS = 86_400_000;

  /// Growth over a shorter time says little about the next hours.
  private static final long OBSERVED_MS_MIN = 600_000;

  /// Below this, a few batches fill the rest.
  private static final long USABLE_BYTES_MIN = 4 << 20;

  private NodeProblems() {}

  /// @param answer in the node's scope
  public static List<Problem> of(int nodeId, DescribeActivityResponse answer, long nowMs) {
    List<Problem> found = new ArrayList<>(listed(nodeId, answer));
    found.addAll(ofReplicas(nodeId, answer.unreadable()));
    found.addAll(ofTiers(answer.tierProblems()));
    answer.groups().forEach(group -> found.add(ofGroup(group, nowMs)));
    if (answer.node() instanceof NodeRow node) {
      node.disks().stream()
          .flatMap(disk -> Stream.ofNullable(ofGrowth(nodeId, disk)))
          .forEach(found::add);
    }
    return found;
  }

  /// Null unless a log directory is offline or full.
  ///
  /// @param totalBytes 0 or -1 if the file system does not report its space
  public static @Nullable Problem ofDisk(
      int nodeId, String path, boolean offline, long totalBytes, long usableBytes) {
    String directory = "Node %d: the log directory %s".formatted(nodeId, path);
    if (offline) {
      return new Problem(
          ProblemKind.DISK_OFFLINE,
          diskSubject(nodeId, path),
          directory + " is offline",
          "it could not be opened, or a write or a sync has failed",
          "The node's log has the error. Repair or replace the disk, and restart the node.");
    }
    return totalBytes <= 0 || usableBytes >= USABLE_BYTES_MIN
        ? null
        : new Problem(
            ProblemKind.DISK_FULL,
            diskSubject(nodeId, path),
            "%s is full (%s usable)".formatted(directory, Sizes.format(usableBytes)),
            "its volume has no space left",
            "Writes to it fail until space is freed. './barnabas cluster disks' shows the sizes, and './barnabas topics trim' deletes records. If that frees nothing, free 100 MiB of other files or move replicas to another disk, so that the journal can be sorted.");
  }

  /// One problem for each topic with damaged objects, and one for each with delayed uploads.
  static List<Problem> ofTiers(List<TierProblem> rows) {
    return rows.stream()
        .filter(each -> !each.topic().isEmpty())
        .sorted(Comparator.comparingLong(TierProblem::pendingBytes).reversed())
        .collect(groupingBy(each -> each.topic() + " " + each.damaged(), TreeMap::new, toList()))
        .values()
        .stream()
        .map(same -> ofTier(same.getFirst(), others(same.size())))
        .toList();
  }

  /// Release 0.4 has only sentences for what later releases list.
  private static List<Problem> listed(int nodeId, DescribeActivityResponse answer) {
    if (answer.problems() instanceof List<ProblemRow> rows) {
      return rows.stream().map(Problem::of).toList();
    }
    return Stream.concat(
            answer.nodeWarnings().stream().map(each -> "Broker " + nodeId + ": " + each),
            answer.tierProblems().stream()
                .filter(each -> each.topic().isEmpty())
                .map(TierProblem::reason))
        .map(text -> new Problem(ProblemKind.OTHER, text, text.replaceFirst("\\.$", ""), "", ""))
        .toList();
  }

  private static List<Problem> ofReplicas(int nodeId, List<UnreadableRow> rows) {
    return rows.stream()
        .collect(groupingBy(UnreadableRow::topic, TreeMap::new, toList()))
        .values()
        .stream()
        .map(same -> ofReplica(nodeId, same.getFirst(), others(same.size())))
        .toList();
  }

  private static Problem ofReplica(int nodeId, UnreadableRow row, String others) {
    return new Problem(
        ProblemKind.REPLICA_UNREADABLE,
        row.topic(),
        "%s-%d can't be read on node %d".formatted(row.topic(), row.partition(), nodeId),
        row.reason() + others,
        row.offline()
            ? "Check the disk, which './barnabas cluster disks' names, and restart the node with it."
            : "Check the disk. The broker repairs the records if another replica has them; otherwise './barnabas groups reset' moves a group past them.");
  }

  private static Problem ofTier(TierProblem row, String others) {
    String partition = row.topic() + "-" + row.partition();
    if (row.damaged()) {
      return new Problem(
          ProblemKind.REMOTE_OBJECT_DAMAGED,
          row.topic(),
          partition + " can't be read from remote storage",
          row.reason() + others,
          "Consumers stop at those offsets. Put the object back from the bucket's versions or a copy. To go on without its records, delete the object if it is damaged, and run './barnabas cluster take-over'. Or move groups past them with './barnabas groups reset'.");
    }
    return new Problem(
        ProblemKind.UPLOADS_DELAYED,
        row.topic(),
        partition
            + (row.pendingBytes() == 0
                ? " waits for remote storage"
                : " has " + Sizes.format(row.pendingBytes()) + " to upload"),
        row.reason() + others,
        "Records stay on the brokers' disks until they are uploaded, whatever the local retention. Remove the cause before the disks are full; './barnabas doctor' tests the store.");
  }

  private static Problem ofGroup(GroupRow group, long nowMs) {
    long leftMs = group.deletedAtMs() - nowMs;
    return new Problem(
        ProblemKind.GROUP_ENDANGERED,
        group.id(),
        "Retention deletes unread records of group %s %s"
            .formatted(
                group.id(), leftMs < 1_000 ? "soon" : "in " + Durations.format(leftMs / 1_000.0)),
        "it is %s behind%s"
            .formatted(
                Counts.of(group.lagRecords(), "record"),
                group.lostRecords() == 0
                    ? ""
                    : ", and has already lost " + Counts.of(group.lostRecords(), "record")),
        "Make it read faster; './barnabas groups describe' shows where it is behind. To keep the records, add the group to the list retention.holds of %s. If it is in that list, raise retention.hold.max.ms and .bytes, or free disk space. If the group is unused, take it off the list and delete it."
            .formatted(group.topics().size() == 1 ? group.topics().getFirst() : "that topic"));
  }

  private static @Nullable Problem ofGrowth(int nodeId, DiskRow disk) {
    if (disk.fullInMs() < 0
        || disk.fullInMs() >= FULL_SOON_MS
        || disk.observedMs() < OBSERVED_MS_MIN) {
      return null;
    }
    return new Problem(
        ProblemKind.DISK_FILLING,
        diskSubject(nodeId, disk.path()),
        "Node %d: the log directory %s will be full in about %s"
            .formatted(nodeId, disk.path(), Durations.format(disk.fullInMs() / 1_000.0)),
        "it keeps growing, and has %s left".formatted(Sizes.format(disk.usableBytes())),
        "Lower a topic's retention, or add space; './barnabas cluster disks' shows the sizes.");
  }

  private static String diskSubject(int nodeId, String path) {
    return "node " + nodeId + " " + path;
  }

  private static String others(int partitionCount) {
    return partitionCount == 1
        ? ""
        : "; this also affects " + Counts.of(partitionCount - 1, "other partition");
  }
}
