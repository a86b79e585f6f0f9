package barnabas.tools.admin;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.Activity;
import barnabas.admin.facts.Activity.HeavyKey;
import barnabas.admin.facts.Activity.HeavyProducer;
import barnabas.admin.facts.Activity.Skew;
import barnabas.client.Topology;
import barnabas.process.text.LauncherName;
import barnabas.tools.output.Table;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The section of `topics describe` about a hot partition.
record HotPartitionReport(Skew skew) {
  /// Null if the topic has no hot partition, or its leaders don't tell.
  static @Nullable HotPartitionReport of(BlockingAdmin admin, Topology.Topic topic) {
    if (topic.partitions().size() < 2) {
      return null;
    }
    List<Integer> leaders =
        topic.partitions().stream()
            .map(Topology.Partition::leaderId)
            .filter(id -> id != Topology.NO_LEADER)
            .distinct()
            .toList();
    Skew skew = new Activity(admin, leaders).topic(topic.name(), Long.MAX_VALUE).skew();
    return skew == null ? null : new HotPartitionReport(skew);
  }

  void print(PrintStream out) {
    out.println();
    advice().forEach(out::println);
    keys(false).printSection(out);
    producers(false).printSection(out);
  }

  Map<String, Object> object() {
    var object = new LinkedHashMap<String, Object>();
    object.put("partition", skew.partition());
    object.put("share", share(skew.share(), true));
    object.put("keys", keys(true).objects());
    object.put("producers", producers(true).objects());
    object.put("advice", advice());
    return object;
  }

  private List<String> advice() {
    return skew.advice().stream().map(LauncherName::in).toList();
  }

  private Table keys(boolean json) {
    var table = new Table("KEY", "SHARE");
    for (HeavyKey one : skew.keys()) {
      table.add(one.key() == null && !json ? "(no key)" : one.key(), share(one.share(), json));
    }
    return table;
  }

  private Table producers(boolean json) {
    var table = new Table("CLIENT ID", "PRINCIPAL", "HOST", "SHARE");
    for (HeavyProducer one : skew.producers()) {
      table.add(one.clientId(), one.principal(), one.host(), share(one.share(), json));
    }
    return table;
  }

  private static Object share(double share, boolean json) {
    long percent = Math.round(share * 100);
    return json ? (Object) (percent / 100.0) : percent + "%";
  }
}
