package barnabas.copy.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.LiveTopics;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.state.SchemaCopy;
import barnabas.metadata.config.InternalTopic;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// The time of a backup, and the offsets between which its partitions are read. Every transaction
/// that was decided until that time has its markers before `ends` in all its partitions (ADR 28).
///
/// @param settled the ends from before that time, of the partitions that existed then
/// @param purged see [Endpoint#purgedOffsets]
/// @param importing the selected topics that are left out, since they are being filled
record BackupPoint(
    String clusterId,
    long timeMs,
    LiveTopics topics,
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> purged,
    Map<TopicPartition, Long> settled,
    Map<TopicPartition, Long> ends,
    List<String> importing) {

  private static final long POLL_MS = 50;
  private static final long NOTE_NANOS = 10_000_000_000L;

  /// Above the default of `transaction.max.timeout.ms`.
  private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(20);

  static BackupPoint take(
      Endpoint cluster, TopicSelection selection, CompactionPause pause, Report report) {
    Topology topology = cluster.describe();
    requireVisible(cluster, selection);
    selection.requireFound(topology.topics().keySet(), "the cluster");

    boolean addsSchemas =
        !selection.has(InternalTopic.SCHEMAS)
            && selection.needs(InternalTopic.SCHEMAS)
            && SchemaCopy.isReadable(cluster, topology, report);
    Predicate<String> wanted = addsSchemas ? selection::needs : selection::has;
    SortedMap<String, TopicDefinition> earlier = topics(cluster, topology, wanted);
    var unsettled = new LiveTopics(earlier, _ -> {});
    Map<TopicPartition, Long> settled =
        unsettled.offsets(cluster, unsettled.partitions(), Endpoint::endOffsets);
    long timeMs = pause.begin();
    SortedMap<String, TopicDefinition> topics = topics(cluster, cluster.describe(), wanted);
    // An import has copied its partitions unevenly, so some of their transactions are not whole.
    List<String> importing = TopicDefinition.importing(topics.values());
    importing.forEach(topics::remove);
    settled
        .keySet()
        .removeIf(
            each ->
                !(topics.get(each.topic()) instanceof TopicDefinition now
                    && now.id().equals(requireNonNull(earlier.get(each.topic())).id())));
    var live =
        new LiveTopics(
            topics, name -> report.note(name + " was deleted during the backup, and is left out"));
    List<TopicPartition> partitions = live.partitions();
    Map<TopicPartition, Long> starts = live.offsets(cluster, partitions, Endpoint::startOffsets);
    awaitMarkers(cluster, live, report);
    return new BackupPoint(
        String.valueOf(topology.clusterId()),
        timeMs,
        live,
        starts,
        live.offsets(cluster, partitions, Endpoint::purgedOffsets),
        settled,
        live.offsets(cluster, partitions, Endpoint::endOffsets),
        importing);
  }

  private static void requireVisible(Endpoint cluster, TopicSelection selection) {
    cluster.requireVisible(
        "this user",
        name ->
            InternalTopic.named(name) instanceof InternalTopic internal
                ? internal == InternalTopic.CONSUMER_OFFSETS
                : selection.has(name));
  }

  private static SortedMap<String, TopicDefinition> topics(
      Endpoint cluster, Topology topology, Predicate<String> wanted) {
    return TopicDefinition.of(
        cluster,
        topology,
        topic ->
            topic.internal()
                ? InternalTopic.named(topic.name()) == InternalTopic.CONSUMER_OFFSETS
                : wanted.test(topic.name()) && !SqlTopics.isLeftOut(topic.name()));
  }

  /// Waits until the transactions that are open now have ended.
  private static void awaitMarkers(Endpoint cluster, LiveTopics topics, Report report) {
    Map<TopicPartition, Long> open =
        topics.offsets(cluster, topics.partitions(), Endpoint::endOffsets);
    long beganNanos = System.nanoTime();
    boolean noted = false;
    while (true) {
      Map<TopicPartition, Long> stable =
          topics.offsets(cluster, open.keySet(), Endpoint::stableOffsets);
      open.keySet().retainAll(stable.keySet());
      open.entrySet()
          .removeIf(each -> requireNonNull(stable.get(each.getKey())) >= each.getValue());
      long waitedNanos = System.nanoTime() - beganNanos;
      if (open.isEmpty()) {
        return;
      } else if (waitedNanos > WAIT_NANOS_MAX) {
        throw new ToolFailure(
            "transactions do not end in %s; see './barnabas transactions'"
                .formatted(Names.list(open.keySet())));
      } else if (waitedNanos > NOTE_NANOS && !noted) {
        noted = true;
        report.note("waiting for open transactions in " + Names.list(open.keySet()));
      }
      cluster.pause(POLL_MS);
    }
  }
}
