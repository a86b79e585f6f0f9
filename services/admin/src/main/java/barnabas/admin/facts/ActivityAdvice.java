package barnabas.admin.facts;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.Sizes;
import barnabas.wire.DescribeActivityResponse.DeviceRow;
import barnabas.wire.DescribeActivityResponse.DiskRow;
import barnabas.wire.DescribeActivityResponse.GroupRow;
import barnabas.wire.DescribeActivityResponse.NodeRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Advice about disks that are saturated or soon full, and groups that will soon lose records.
final class ActivityAdvice {
  /// The most lines about one kind of problem.
  static final int LINES_MAX = 5;

  private static final long FULL_SOON_MS = 86_400_000;

  /// Growth over a shorter time says little about the next hours.
  private static final long OBSERVED_MS_MIN = 600_000;

  private ActivityAdvice() {}

  static List<String> onDisks(int nodeId, NodeRow node) {
    return node.disks().stream()
        .filter(disk -> disk.fullInMs() >= 0 && disk.fullInMs() < FULL_SOON_MS)
        .filter(disk -> disk.observedMs() >= OBSERVED_MS_MIN)
        .map(disk -> onDisk(nodeId, disk))
        .toList();
  }

  static List<String> onDevices(int nodeId, NodeRow node) {
    List<String> lines = new ArrayList<>();
    for (DiskRow disk : node.disks()) {
      if (disk.device() instanceof DeviceRow device && !device.limit().equals("none")) {
        lines.add(onDevice(nodeId, disk.path(), device));
      }
    }
    return lines;
  }

  static List<String> onGroups(List<GroupRow> endangered, long nowMs) {
    List<String> lines = new ArrayList<>();
    endangered.stream()
        .sorted(Comparator.comparingLong(GroupRow::deletedAtMs).thenComparing(GroupRow::id))
        .limit(LINES_MAX)
        .forEach(group -> lines.add(onGroup(group, nowMs)));
    if (endangered.size() > LINES_MAX) {
      lines.add(
          "Retention will also soon delete unread records of %s."
              .formatted(Counts.of(endangered.size() - LINES_MAX, "other group")));
    }
    return lines;
  }

  static String onSilentBroker(int nodeId) {
    return "Node %d did not report its activity in time, so its disks and groups were not checked."
        .formatted(nodeId);
  }

  private static String onDisk(int nodeId, DiskRow disk) {
    return ("Node %d: the log directory %s will be full in about %s if it keeps growing (%s usable)."
            + " Lower a topic's retention, or add space; './barnabas cluster disks' shows the sizes.")
        .formatted(
            nodeId,
            disk.path(),
            Durations.format(disk.fullInMs() / 1_000.0),
            Sizes.format(disk.usableBytes()));
  }

  private static String onDevice(int nodeId, String path, DeviceRow device) {
    return ("Node %d: the device of %s is at its limit of %s, with %s/s in %s a second."
            + " If that lasts, %s, or add volumes or brokers.")
        .formatted(
            nodeId,
            path,
            device.limit(),
            Sizes.format(Math.round(device.bytes())),
            Counts.of(Math.round(device.operations()), "operation"),
            device.limit().equals("bandwidth")
                ? "raise the volume's throughput, compress records"
                : "raise the volume's IOPS, send larger batches");
  }

  private static String onGroup(GroupRow group, long nowMs) {
    long leftMs = group.deletedAtMs() - nowMs;
    return ("Group %s is %s behind, and retention deletes unread records %s%s."
            + " Raise the retention, make it read faster, or delete the group if it is unused.")
        .formatted(
            group.id(),
            Counts.of(group.lagRecords(), "record"),
            leftMs < 1_000 ? "soon" : "in " + Durations.format(leftMs / 1_000.0),
            group.lostRecords() == 0
                ? ""
                : "; it has already lost " + Counts.of(group.lostRecords(), "record"));
  }
}
