package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Counts;
import barnabas.client.TopicPartition;
import barnabas.copy.rebuild.RebuildPlan;
import barnabas.copy.rebuild.RemoteTopics;
import barnabas.copy.state.GroupOffsets;
import barnabas.metadata.config.InternalTopic;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.StatePart;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Prints what a rebuild finds in the store, and what is missing.
record RebuildReport(RebuildPlan plan) {
  void print(Terminal terminal, boolean json) {
    Table state = times(json);
    SortedMap<TopicPartition, RemoteTopics.Log> logs = plan.logs();
    logs.keySet().removeIf(each -> each.topic().equals(InternalTopic.SCHEMAS));
    var partitions = new Table("TOPIC", "PARTITION", "TIERED", "START", "END", "UPLOADED AT");
    logs.forEach(
        (each, log) ->
            partitions.add(
                each.topic(),
                each.partition(),
                requireNonNull(plan.topics().get(each.topic())).definition().isTiered(),
                log.startOffset(),
                log.endOffset(),
                log.manifest().uploadedMs() == 0
                    ? null
                    : Table.time(log.manifest().uploadedMs(), json)));
    Table lowered = lowered(logs);
    if (json) {
      terminal.println(
          Json.of(
              new TreeMap<>(
                  Map.of(
                      "cluster",
                      plan.cluster().name(),
                      "missing",
                      plan.missing(),
                      "damaged",
                      plan.damaged(),
                      "state",
                      state.objects(),
                      "partitions",
                      partitions.objects(),
                      "lowered",
                      lowered.objects()))));
    } else {
      terminal.println(
          "cluster %s: %s, %s, %s, %s"
              .formatted(
                  plan.cluster().name(),
                  Counts.of(plan.topics().size(), "topic"),
                  Counts.of(plan.offsets().groups().size(), "group"),
                  Counts.of(plan.cluster().image().users().names().size(), "user"),
                  plan.cluster().settings().summary()));
      terminal.println(
          "missing: changes after STORED AT, and records from each partition's END on");
      plan.missing().forEach(line -> terminal.println("missing: " + line));
      plan.damaged().forEach(line -> terminal.println("damaged: " + line));
      Stream.of(state, partitions, lowered).forEach(table -> table.printSection(terminal.out()));
    }
    terminal.out().flush();
  }

  private Table lowered(Map<TopicPartition, RemoteTopics.Log> logs) {
    var lowered = new Table("GROUP", "TOPIC", "PARTITION", "OFFSET", "LOWERED TO");
    for (GroupOffsets group : plan.offsets().groups()) {
      group
          .offsets()
          .forEach(
              (each, offset) -> {
                if (logs.get(each) instanceof RemoteTopics.Log log
                    && offset.offset() > log.endOffset()) {
                  lowered.add(
                      group.group(),
                      each.topic(),
                      each.partition(),
                      offset.offset(),
                      log.endOffset());
                }
              });
    }
    return lowered;
  }

  private Table times(boolean json) {
    var state = new Table("STATE", "STORED AT", "AGE SECONDS");
    Collection<StatePart> groups = plan.copies().headMap(StateFolder.SCHEMAS).values();
    Comparator<StatePart> byTime = Comparator.comparingLong(StatePart::timeMs);
    addTime(state, "metadata", plan.cluster().metadata(), json);
    addTime(state, "schemas", plan.copies().get(StateFolder.SCHEMAS), json);
    addTime(state, "newest groups", groups.stream().max(byTime).orElse(null), json);
    addTime(state, "oldest groups", groups.stream().min(byTime).orElse(null), json);
    return state;
  }

  private static void addTime(Table table, String kind, @Nullable StatePart copy, boolean json) {
    if (copy != null) {
      table.add(
          kind,
          Table.time(copy.timeMs(), json),
          (System.currentTimeMillis() - copy.timeMs()) / 1_000);
    }
  }
}
