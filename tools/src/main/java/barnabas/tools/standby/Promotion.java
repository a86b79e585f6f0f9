package barnabas.tools.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.Bytes;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.tools.transfer.KeptGroups;
import barnabas.tools.transfer.Notes;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.wire.DescribeProducersResponse.ProducerState;
import barnabas.wire.Uuid;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Makes a standby a primary at its last point, without the source. Each step can be repeated, and
/// producers are refused until the last one.
///
/// @param isForced whether to go on without a complete point
record Promotion(Site site, KeptGroups kept, boolean isForced) {

  /// The coordinator epoch of the markers that a promotion writes.
  static final int NO_COORDINATOR = -1;

  /// A transaction that is open in one partition of the standby.
  ///
  /// @param committedMs -1 unless the source had committed it at the point
  private record Open(long producerId, long firstOffset, long committedMs) {}

  /// @return the number of partitions in which a transaction was aborted
  long run() {
    StandbyState state = site.state();
    long aborted = 0;
    if (!state.isPrimary()) {
      List<String> obstacles = PromotionPlan.of(site).obstacles(kept, isForced);
      if (!obstacles.isEmpty()) {
        throw new ToolFailure(obstacles.getFirst());
      }
      try (Claim claim = site.claimAs(Role.PROMOTING)) {
        aborted = promote(claim);
        state = site.setRole(claim.state(), Role.PRIMARY);
      }
    }
    try (var claim = new Claim(site, state, site.connect().apply(state.clientId()))) {
      Staging.delete(claim);
    }
    return aborted;
  }

  private long promote(Claim claim) {
    Staging staging = Staging.open(claim);
    Collection<TopicDefinition> topics = site.topics().values();
    claim.fence(topics);
    Staging.Stored stored = staging.lastPoint();
    if (stored != null) {
      applyPoint(new PointReplay(claim.endpoint(), staging, stored, PointReplay.byId(topics)));
    } else if (!isForced) {
      throw new ToolFailure(PromotionPlan.whyTorn(List.of()));
    }
    SortedMap<TopicPartition, Long> ends = claim.fence(topics);
    Map<TopicPartition, List<Open>> open =
        openTransactions(topics, stored == null ? StagedPoint.DEFAULT : stored.point());
    rememberEnds(claim, topics, ends, open);
    endTransactions(claim, topics, ends, open);
    return open.values().stream()
        .filter(own -> own.stream().anyMatch(each -> each.committedMs < 0))
        .count();
  }

  private void applyPoint(PointReplay replay) {
    SortedSet<TopicPartition> incomplete = replay.preview().incomplete();
    if (!incomplete.isEmpty() && !isForced) {
      throw new ToolFailure(PromotionPlan.whyTorn(incomplete));
    }
    SortedMap<String, String> refused = replay.apply(incomplete);
    refused.keySet().removeIf(kept::has);
    if (!refused.isEmpty()) {
      throw new ToolFailure(
          "the groups %s refuse their offsets (%s); remove the cause or name them with --keep-offsets, and run this command again"
              .formatted(Notes.list(refused.keySet()), refused.firstEntry().getValue()));
    }
  }

  private Map<TopicPartition, List<Open>> openTransactions(
      Collection<TopicDefinition> topics, StagedPoint point) {
    SortedMap<TopicPartition, List<ProducerState>> producers =
        site.endpoint()
            .ask(
                (one, reply) -> one.describeProducers(TopicDefinition.partitionsOf(topics), reply));
    Map<Uuid, List<Long>> pointEnds = new HashMap<>();
    point.topics().forEach(each -> pointEnds.put(each.topicId(), each.endOffsets()));
    Map<TopicPartition, List<Open>> open = new TreeMap<>();
    for (TopicDefinition topic : topics) {
      List<Long> ends = pointEnds.getOrDefault(topic.topicId(), List.of());
      for (TopicPartition partition : topic.partitions()) {
        int index = partition.partition();
        for (ProducerState each : requireNonNull(producers.get(partition))) {
          long first = each.currentTxnStartOffset();
          if (first >= 0) {
            // A transaction that begins after the point is the producer's next one.
            long committedMs =
                index < ends.size() && !isLater(first, ends.get(index))
                    ? committedMs(point, topic.topicId(), index, each.producerId())
                    : -1;
            open.computeIfAbsent(partition, _ -> new ArrayList<>())
                .add(new Open(each.producerId(), first, committedMs));
          }
        }
      }
    }
    return open;
  }

  private static boolean isLater(long firstOffset, long pointEndOffset) {
    return firstOffset >= pointEndOffset;
  }

  private static long committedMs(StagedPoint point, Uuid topicId, int index, long producerId) {
    return point.commits().stream()
        .filter(each -> each.topicId().equals(topicId) && each.partition() == index)
        .filter(each -> each.producerId() == producerId)
        .mapToLong(StagedPoint.DecidedCommit::decidedMs)
        .findFirst()
        .orElse(-1);
  }

  /// Stores up to where each topic equals its source, for dead letters, queries, tables and the
  /// rejoin. A topic that follows nothing any more has got that in an earlier attempt.
  private static void rememberEnds(
      Claim claim,
      Collection<TopicDefinition> topics,
      Map<TopicPartition, Long> ends,
      Map<TopicPartition, List<Open>> open) {
    SortedMap<String, SortedMap<String, @Nullable String>> changes = new TreeMap<>();
    for (TopicDefinition topic : topics) {
      String sourceId = FollowedTopics.sourceIdOf(topic);
      if (sourceId.isEmpty()) {
        continue;
      }
      List<Long> copied = new ArrayList<>();
      List<Long> stable = new ArrayList<>();
      for (TopicPartition partition : topic.partitions()) {
        copied.add(requireNonNull(ends.get(partition)));
        stable.add(
            open.getOrDefault(partition, List.of()).stream()
                .filter(each -> each.committedMs < 0)
                .mapToLong(Open::firstOffset)
                .min()
                .orElse(copied.getLast()));
      }
      SortedMap<String, @Nullable String> change = new TreeMap<>();
      change.put(StandbyState.SOURCE_TOPIC_ID, null);
      change.put(
          TopicSettings.FORMER_IDS, topic.formerIds().configOfCopy(sourceId, copied, stable));
      changes.put(topic.name(), change);
    }
    claim.configure(changes);
  }

  private static void endTransactions(
      Claim claim,
      Collection<TopicDefinition> topics,
      Map<TopicPartition, Long> ends,
      Map<TopicPartition, List<Open>> open) {
    long nowMs = claim.endpoint().wallMs();
    Map<String, Uuid> ids =
        topics.stream().collect(Collectors.toMap(TopicDefinition::name, TopicDefinition::topicId));
    var appends = new Appends(claim.endpoint());
    open.forEach(
        (partition, transactions) -> {
          long end = requireNonNull(ends.get(partition));
          var markers = new ByteArrayOutputStream();
          for (int i = 0; i < transactions.size(); i++) {
            Open each = transactions.get(i);
            boolean commits = each.committedMs >= 0;
            RecordBatch marker =
                new ControlMarker(commits, NO_COORDINATOR)
                    .batch(
                        each.producerId,
                        (short) RecordBatch.NONE,
                        commits ? each.committedMs : nowMs);
            marker.assign(end + i, RecordBatch.NONE);
            markers.writeBytes(Bytes.copy(marker.bytes()));
          }
          Uuid id = requireNonNull(ids.get(partition.topic()));
          appends.add(
              partition, new CopyAdmin.Batches(id, end, 0, ByteBuffer.wrap(markers.toByteArray())));
        });
    appends.flush();
  }
}
