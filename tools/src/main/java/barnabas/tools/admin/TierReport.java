package barnabas.tools.admin;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.Activity;
import barnabas.admin.facts.TierActivity;
import barnabas.admin.facts.TierActivity.TieredPartition;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.client.Topology;
import barnabas.tools.output.Table;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The commands' output about a topic's remote storage.
record TierReport(TierActivity tier) {
  /// Null if the topic is not tiered, or its leaders don't tell.
  static @Nullable TierReport of(BlockingAdmin admin, String topic) {
    Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
    TierActivity tier =
        new Activity(admin, cluster.brokers().keySet()).topic(topic, Long.MAX_VALUE).tier();
    return tier == null ? null : new TierReport(tier);
  }

  void print(PrintStream out) {
    partitions(false).printSection(out);
    requests().printSection(out);
    if (!tier.advice().isEmpty()) {
      out.println();
      tier.advice().forEach(out::println);
    }
  }

  Map<String, Object> object() {
    var object = new LinkedHashMap<String, Object>();
    object.put("partitions", partitions(true).objects());
    object.put("requests", requests().objects().getFirst());
    object.put("advice", tier.advice());
    return object;
  }

  /// The consequence of switching tiering off.
  String deletion() {
    return "deleting %s from remote storage, with up to %s that no broker has"
        .formatted(
            Sizes.format(tier.partitions().stream().mapToLong(TieredPartition::remoteBytes).sum()),
            Counts.of(
                tier.partitions().stream().mapToLong(TieredPartition::onlyRemoteOffsets).sum(),
                "record"));
  }

  private Table partitions(boolean json) {
    var table =
        new Table(
            "PARTITION",
            "LOCAL SIZE",
            "REMOTE SIZE",
            "ONLY REMOTE",
            "NEXT UPLOAD",
            "UPLOAD LAG",
            "OVERDUE SECONDS");
    for (TieredPartition one : tier.partitions()) {
      table.add(
          one.partition(),
          Table.size(one.localBytes(), json),
          Table.size(one.remoteBytes(), json),
          one.onlyRemoteOffsets(),
          one.pendingOffset(),
          Table.size(one.pendingBytes(), json),
          one.overdueMs() / 1_000);
    }
    return table;
  }

  private Table requests() {
    TierActivity.StoreRequests counts = tier.requests();
    var table = new Table("PUTS", "GETS", "LISTS", "DELETES", "FAILURES");
    table.add(counts.puts(), counts.gets(), counts.lists(), counts.deletes(), counts.failures());
    return table;
  }
}
