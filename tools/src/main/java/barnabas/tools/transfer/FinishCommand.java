package barnabas.tools.transfer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.metadata.config.InternalTopic;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.MarksOutput;
import barnabas.tools.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Ends an import: copies the rest, and opens the topics to producers.
@Command(
    name = "finish",
    description = {
      "Copies the last records and offsets, and opens the imported topics to producers.",
      "It refuses while the source is written to, or has open transactions."
    },
    footer = {
      "  ./barnabas import finish --from kafka:9092",
      "  ./barnabas import finish --from kafka:9092 --topics 'orders*'"
    })
public final class FinishCommand implements Runnable {
  private final Terminal terminal;

  @Mixin ImportOptions options = new ImportOptions();

  @Mixin ExpiredRecords expired = new ExpiredRecords();

  @Option(
      names = "--quiet-time",
      paramLabel = "DURATION",
      description = "For how long nothing may be written to the source (default: 5s).")
  String quietTime = "5s";

  @Option(
      names = "--allow-redelivery",
      description = "Also if queues would get records again that they have finished.")
  boolean allowsRedelivery;

  @Option(
      names = "--allow-repeats",
      description = "Also if groups still run at the source, and would read records again here.")
  boolean allowsRepeats;

  @Option(
      names = "--allow-incomplete",
      description = "Also if groups or records of the source may be missing here.")
  boolean allowsIncomplete;

  @MarksOutput
  @Option(names = ChangeOptions.DRY_RUN, description = ChangeOptions.DRY_RUN_HELP)
  boolean dryRun;

  public FinishCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    long quietMs = Times.spanMs("--quiet-time: ", quietTime);
    try (ImportContext context = options.connect(terminal);
        var run = new ImportRun(context)) {
      ImportPlan before = context.plan();
      if (before.importing().isEmpty()) {
        throw new ToolFailure("no topic is being imported from this source");
      } else if (!before.conflicts().isEmpty()) {
        throw new ToolFailure(before.conflictMessage());
      }
      requireAllBegun(context, before);
      options.requireAcls(context, before);
      List<TopicPartition> partitions = TopicDefinition.partitionsOf(before.sources().values());
      SortedMap<TopicPartition, Long> ends = context.source().endOffsets(partitions);
      context.source().pause(quietMs);
      requireIdle(context.source(), ends);
      if (!allowsIncomplete) {
        requireNoGap(context, before);
      }
      List<String> kept =
          expired.topicsToKeep(
              before.importing(), name -> hasExpired(context, before, name), context.notes());
      if (dryRun) {
        terminal.println("finished " + Counts.of(before.importing().size(), "topic"));
        return;
      }
      run.catchUp();
      SortedMap<TopicPartition, Long> copied = run.copiedOffsets();
      requireIdle(context.source(), copied);
      ImportPlan plan = context.plan();
      if (!copied.keySet().containsAll(TopicDefinition.partitionsOf(plan.sources().values()))) {
        throw new ToolFailure("the source has got new topics or partitions; finish again");
      }
      options.kept.require(run.differingGroups());
      List<TopicPartition> hanging = moved(copied, context.target().stableOffsets(copied.keySet()));
      if (!hanging.isEmpty()) {
        throw new ToolFailure(
            "transactions hang here in %s, since the source removed their markers before they were copied; delete those topics here, and import them again"
                .formatted(Notes.list(hanging)));
      }
      if (!allowsRedelivery) {
        requireNoRedelivery(context.source(), run.groups(), copied);
      }
      requireStopped(context, run.groups());
      warn(context, plan);
      context.topics().rememberIds(plan.sources().values(), run.groups(), copied);
      kept.forEach(name -> context.topics().alter(name, new TreeMap<>(ExpiredRecords.KEEPING)));
      plan.importing().forEach(context.topics()::finish);
      terminal.println(
          "finished %s; point the clients to this cluster"
              .formatted(Counts.of(plan.importing().size(), "topic")));
      terminal.out().flush();
      List<TopicPartition> late = moved(copied, context.source().endOffsets(copied.keySet()));
      if (!late.isEmpty()) {
        throw new ToolFailure(
            "the source has just got records that are not here, in " + Notes.list(late));
      }
    }
  }

  private static void requireNoGap(ImportContext context, ImportPlan plan) {
    Endpoint source = context.source();
    if (!source.denied(List.of(InternalTopic.CONSUMER_OFFSETS.topicName())).isEmpty()) {
      throw new ToolFailure(
          "the source's user may not describe __consumer_offsets, so groups may be missing here; grant that, or give --allow-incomplete");
    }
    List<TopicPartition> partitions = TopicDefinition.partitionsOf(plan.sources().values());
    partitions =
        partitions.stream()
            .filter(
                each ->
                    each.partition()
                        < requireNonNull(plan.targets().get(each.topic())).partitionCount())
            .toList();
    Map<TopicPartition, Long> starts = source.startOffsets(partitions);
    List<TopicPartition> overtaken =
        context.target().endOffsets(partitions).entrySet().stream()
            .filter(
                end ->
                    end.getValue() > 0 && end.getValue() < requireNonNull(starts.get(end.getKey())))
            .map(Map.Entry::getKey)
            .toList();
    if (!overtaken.isEmpty()) {
      throw new ToolFailure(
          "the source has deleted records of %s before they were copied; --allow-incomplete finishes without them"
              .formatted(Notes.list(overtaken)));
    }
  }

  /// The copy may have records that the source has deleted, and may lack some that the source has.
  private static boolean hasExpired(ImportContext context, ImportPlan plan, String name) {
    TopicDefinition copy = requireNonNull(plan.targets().get(name));
    TopicDefinition source = plan.sources().get(name);
    boolean follows = source != null && source.hasKnownConfigs();
    long retentionMs = (follows ? requireNonNull(source) : copy).retention().ms();
    long oldestMs = System.currentTimeMillis() - retentionMs;
    return retentionMs >= 0
        && oldestMs > 0
        && (beginsBefore(context.target(), copy, oldestMs)
            || (source != null && beginsBefore(context.source(), source, oldestMs)));
  }

  /// Whether a partition's first record with a timestamp is older than a time.
  private static boolean beginsBefore(Endpoint cluster, TopicDefinition topic, long timeMs) {
    return !offsetsAt(cluster, topic, 0).equals(offsetsAt(cluster, topic, timeMs));
  }

  private static SortedMap<TopicPartition, Long> offsetsAt(
      Endpoint cluster, TopicDefinition topic, long timeMs) {
    Map<TopicPartition, Long> times = new TreeMap<>();
    topic.partitions().forEach(each -> times.put(each, timeMs));
    return cluster.ask((one, reply) -> one.listOffsets(times, reply));
  }

  /// A finished import tells the user to move all clients, so no selected topic may be left out.
  private static void requireAllBegun(ImportContext context, ImportPlan plan) {
    List<String> notBegun =
        plan.sources().keySet().stream().filter(name -> !plan.targets().containsKey(name)).toList();
    if (!notBegun.isEmpty()) {
      throw new ToolFailure(
          "no import has begun %s; import them, or give --topics or --exclude"
              .formatted(Notes.list(notBegun)));
    }
    List<String> others =
        plan.takenWithoutSchemas().values().stream()
            .filter(
                topic ->
                    !isCopied(context, topic, requireNonNull(plan.targets().get(topic.name()))))
            .map(TopicDefinition::name)
            .toList();
    if (!others.isEmpty()) {
      throw new ToolFailure(
          "the topics %s exist here, but lack records of the source; delete them here and import again, or give --exclude"
              .formatted(Notes.list(others)));
    }
  }

  /// Whether an ordinary topic has the source's last records, as after an earlier import.
  private static boolean isCopied(
      ImportContext context, TopicDefinition original, TopicDefinition copy) {
    if (copy.partitionCount() < original.partitionCount()) {
      return false;
    }
    Endpoint source = context.source();
    Map<TopicPartition, Long> starts = source.startOffsets(original.partitions());
    Map<TopicPartition, Long> ends = source.endOffsets(original.partitions());
    Map<TopicPartition, Long> endsHere = context.target().endOffsets(original.partitions());
    return ends.entrySet().stream()
        .allMatch(
            end ->
                requireNonNull(endsHere.get(end.getKey())) >= end.getValue()
                    && new PartitionComparison(
                                source, context.target(), end.getKey(), original, copy)
                            .ofLastRecords(requireNonNull(starts.get(end.getKey())), end.getValue())
                        == null);
  }

  /// Kafka's protocol tells how many records after a queue's start offset are finished, but not
  /// which.
  private void requireNoRedelivery(
      Endpoint source, List<GroupOffsets> groups, Map<TopicPartition, Long> ends) {
    List<String> repeating = new ArrayList<>();
    for (GroupOffsets queue : groups) {
      if (queue.isQueue() && !options.kept.has(queue.group())) {
        SortedMap<TopicPartition, Long> lags =
            source.ask((one, reply) -> new ShareAdmin(one).lags(queue.group(), reply));
        queue
            .offsets()
            .forEach(
                (partition, start) -> {
                  if (lags.get(partition) instanceof Long lag
                      && start.offset() + lag < requireNonNull(ends.get(partition))) {
                    repeating.add(queue.group() + " in " + partition);
                  }
                });
      }
    }
    if (!repeating.isEmpty()) {
      throw new ToolFailure(
          "these queues may have finished records after unfinished ones, which would be delivered again: %s; let them reach a lag of 0, or give --allow-redelivery"
              .formatted(Notes.list(repeating)));
    }
  }

  private static void requireIdle(Endpoint source, SortedMap<TopicPartition, Long> ends) {
    List<TopicPartition> written = moved(ends, source.endOffsets(ends.keySet()));
    if (!written.isEmpty()) {
      throw new ToolFailure(
          "the source is still written to, in %s; stop its producers first"
              .formatted(Notes.list(written)));
    }
    List<TopicPartition> open = moved(ends, source.stableOffsets(ends.keySet()));
    if (!open.isEmpty()) {
      throw new ToolFailure(
          "the source has open transactions, in %s; wait until they end or time out"
              .formatted(Notes.list(open)));
    }
  }

  private static List<TopicPartition> moved(
      Map<TopicPartition, Long> before, Map<TopicPartition, Long> after) {
    return before.keySet().stream()
        .filter(each -> !Objects.equals(before.get(each), after.get(each)))
        .toList();
  }

  private static void warn(ImportContext context, ImportPlan plan) {
    Notes notes = context.notes();
    List<String> deleted =
        plan.importing().stream().filter(name -> !plan.sources().containsKey(name)).toList();
    if (!deleted.isEmpty()) {
      notes.add("the source has deleted " + Notes.list(deleted) + "; the copies are kept");
    }
  }

  private void requireStopped(ImportContext context, List<GroupOffsets> groups) {
    Set<String> reading = groups.stream().map(GroupOffsets::group).collect(Collectors.toSet());
    List<String> active =
        GroupOffsets.runningIn(context.source()).stream().filter(reading::contains).toList();
    if (!active.isEmpty() && !allowsRepeats) {
      throw new ToolFailure(
          "the groups %s still run at the source; what they commit there from now on, they will read again here; stop them, or give --allow-repeats"
              .formatted(Notes.list(active)));
    }
  }
}
