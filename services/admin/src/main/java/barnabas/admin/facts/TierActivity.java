package barnabas.admin.facts;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.client.ActivityAdmin.Answers;
import barnabas.process.text.LauncherName;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.PartitionRow;
import barnabas.wire.DescribeActivityResponse.RemoteRequests;
import barnabas.wire.DescribeActivityResponse.TierProblem;
import barnabas.wire.DescribeActivityResponse.TierRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A tiered topic's sizes, upload lag and requests, merged from the brokers that answer.
///
/// @param advice empty without DESCRIBE on the cluster
public record TierActivity(
    List<TieredPartition> partitions, StoreRequests requests, List<String> advice) {

  /// Null unless the topic is tiered.
  static @Nullable TierActivity of(Answers answers) {
    SortedMap<Integer, TieredPartition> partitions = new TreeMap<>();
    for (DescribeActivityResponse page : answers.allPages()) {
      for (PartitionRow row : page.partitions()) {
        if (row.tier() instanceof TierRow tier) {
          partitions.put(
              row.partition(),
              new TieredPartition(
                  row.partition(),
                  row.sizeBytes(),
                  tier.remoteBytes(),
                  tier.onlyRemoteOffsets(),
                  tier.pendingOffset(),
                  tier.pendingBytes(),
                  tier.overdueMs()));
        }
      }
    }
    List<RemoteRequests> counts =
        answers.firstPages().stream()
            .flatMap(page -> Stream.ofNullable(page.remoteRequests()))
            .toList();
    var requests =
        new StoreRequests(
            counts.stream().mapToLong(RemoteRequests::puts).sum(),
            counts.stream().mapToLong(RemoteRequests::gets).sum(),
            counts.stream().mapToLong(RemoteRequests::lists).sum(),
            counts.stream().mapToLong(RemoteRequests::deletes).sum(),
            counts.stream().mapToLong(RemoteRequests::failures).sum());
    return partitions.isEmpty()
        ? null
        : new TierActivity(
            List.copyOf(partitions.values()),
            requests,
            adviceOn(answers.firstPages()).stream().map(LauncherName::in).toList());
  }

  /// Names the damaged objects and the largest delayed uploads, and then their remedies.
  static List<String> adviceOn(List<DescribeActivityResponse> pages) {
    List<TierProblem> all =
        pages.stream()
            .flatMap(page -> page.tierProblems().stream())
            .sorted(Comparator.comparingLong(TierProblem::pendingBytes).reversed())
            .toList();
    List<String> lines = new ArrayList<>();
    add(
        lines,
        all.stream().filter(TierProblem::damaged).toList(),
        "Consumers stop at those offsets. Put the object back from the bucket's versions or a copy. To go on without its records, delete the object if it is damaged, and run './barnabas cluster take-over'. Or move groups past them with './barnabas groups reset'.");
    add(
        lines,
        all.stream().filter(each -> !each.damaged() && !each.topic().isEmpty()).toList(),
        "Records stay on the brokers' disks until they are uploaded, whatever the local retention. Remove the cause before the disks are full.");
    all.stream()
        .filter(each -> each.topic().isEmpty())
        .limit(1)
        .forEach(each -> lines.add(each.reason() + "."));
    return lines;
  }

  private static void add(List<String> lines, List<TierProblem> problems, String remedy) {
    int listed = Math.min(problems.size(), ActivityAdvice.LINES_MAX);
    for (TierProblem each : problems.subList(0, listed)) {
      lines.add(
          "%s-%d%s: %s."
              .formatted(
                  each.topic(),
                  each.partition(),
                  each.damaged() || each.pendingBytes() == 0
                      ? ""
                      : " has " + Sizes.format(each.pendingBytes()) + " to upload",
                  each.reason()));
    }
    if (listed < problems.size()) {
      lines.add(
          "This also affects at least %s."
              .formatted(Counts.of(problems.size() - listed, "other partition")));
    }
    if (listed > 0) {
      lines.add(remedy);
    }
  }

  /// A partition at its leader. Uploaded records that are still local count in both sizes.
  ///
  /// @param pendingOffset the first offset that is not uploaded
  /// @param overdueMs for how long an upload has been due, or blocked by an open transaction
  public record TieredPartition(
      int partition,
      long localBytes,
      long remoteBytes,
      long onlyRemoteOffsets,
      long pendingOffset,
      long pendingBytes,
      long overdueMs) {}

  /// The requests to remote storage since the brokers' starts.
  public record StoreRequests(long puts, long gets, long lists, long deletes, long failures) {}
}
