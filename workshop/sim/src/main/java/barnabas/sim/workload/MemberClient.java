package barnabas.sim.workload;

import barnabas.client.Consumer;
import barnabas.client.ConsumerListener;
import barnabas.client.ConsumerSettings;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.record.Record;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Scenario;
import barnabas.wire.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A consumer group member, for the lifetime of one process. Owned by the simulation; its consumer
/// is owned by its loop.
final class MemberClient extends Client implements ConsumerListener {
  private final int broker;
  private final String group;
  private final int slot;
  private final Runnable start;
  private boolean closed;
  private @Nullable Consumer consumer;
  private final boolean commitsByHand;
  private final long handoverMs;
  private final SortedSet<TopicPartition> assigned = new TreeSet<>();

  /// When its consumer started, and when that consumer got its first assignment.
  private long joiningNanos;

  private long joinedNanos;

  /// The partitions that it must revoke and has not released yet.
  private SortedSet<TopicPartition> inHand = Collections.emptySortedSet();

  /// @param slot the place that it fills, for one that is static
  MemberClient(WorkloadContext stage, String name, Scenario.Group shape, int slot) {
    super(stage, name, shape.broker());
    this.broker = shape.broker();
    this.group = shape.name();
    this.slot = slot;
    this.commitsByHand = stage.world().random().chance(40) || shape.membership().byHand();
    this.handoverMs = shape.membership().handoverMs();
    boolean classic = shape.membership().speech().isClassic(stage.world().random());
    boolean byExpression = !classic && shape.membership().byExpression();
    ConsumerSettings all = ConsumerSettings.of(settings(own(shape, classic, slot)));
    String protocol = all.protocol().toString();
    stage.world().count("members of protocol " + protocol);
    stage.chronicle().log(() -> "%s joins %s as %s".formatted(name, group, protocol));
    this.start =
        () -> {
          Consumer made = new Consumer(loop(), network(), node.randomness(), all, this);
          consumer = made;
          joiningNanos = stage.world().nanos();
          joinedNanos = Long.MAX_VALUE;
          if (byExpression) {
            made.subscribeMatching(String.join("|", shape.topics()));
          } else {
            made.subscribe(shape.topics());
          }
        };
    loop().post(start);
  }

  /// The settings of a member.
  static SortedMap<String, String> own(Scenario.Group shape, boolean classic, int slot) {
    TreeMap<String, String> settings = new TreeMap<>(shape.settings());
    settings.put("group.id", shape.name());
    if (shape.membership().byHand()) {
      settings.put("enable.auto.commit", "false");
    }
    if (shape.membership().fixed()) {
      settings.put("group.instance.id", shape.name() + "-" + slot);
    }
    if (!classic) {
      settings.put("group.protocol", "consumer");
      List.of("session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy")
          .forEach(settings::remove);
      if (!shape.membership().assignor().isEmpty()) {
        settings.put("group.remote.assignor", shape.membership().assignor());
      }
    }
    return settings;
  }

  int slot() {
    return slot;
  }

  SortedSet<TopicPartition> assigned() {
    return new TreeSet<>(assigned);
  }

  /// Whether it has reached the ends of its partitions.
  boolean hasRead(SortedMap<TopicPartition, Long> ends) {
    Consumer reading = consumer;
    return reading != null
        && assigned.stream()
            .allMatch(p -> reading.position(p) >= ends.getOrDefault(p, Long.MAX_VALUE));
  }

  String state() {
    StringJoiner message = new StringJoiner(", ", node.name() + " (", ")");
    Consumer reading = consumer;
    if (reading != null) {
      assigned.forEach(p -> message.add(p + " at " + reading.position(p)));
    }
    return message.toString();
  }

  void close() {
    closed = true;
    loop()
        .post(
            () -> {
              if (consumer != null) {
                consumer.close(() -> {});
              }
            });
  }

  @Override
  public void records(TopicPartition partition, List<Record> records) {
    for (Record record : records) {
      stage.history().consumed(group, read(partition, record));
    }
    if (commitsByHand && consumer != null) {
      consumer.commit(
          Reply.of(_ -> {}, (code, _) -> stage.world().count("commit refused with " + code)));
    }
  }

  @Override
  public void assigned(SortedSet<TopicPartition> partitions) {
    stage.chronicle().log(() -> node.name() + " is assigned " + partitions);
    joinedNanos = Math.min(joinedNanos, stage.world().nanos());
    assigned.addAll(partitions);
    partitions.forEach(p -> stage.history().began(node.name(), p));
    stage.history().took(node.name(), group, partitions, stage.world().nanos());
    if (stage.cluster().broker(broker).servesNewly()) {
      stage.world().count(CoveragePoint.REBALANCE_AFTER_START.description());
    }
  }

  /// An application keeps processing its records for a while.
  @Override
  public void revoked(SortedSet<TopicPartition> partitions, Runnable done) {
    stage.world().count(CoveragePoint.REBALANCE.description());
    long ms = stage.world().random().upTo(handoverMs);
    stage.chronicle().log(() -> "%s releases %s in %d ms".formatted(node.name(), partitions, ms));
    inHand = partitions;
    if (ms == 0) {
      handOver(partitions, done);
    } else {
      loop().after(ms, () -> handOver(partitions, done));
    }
  }

  private void handOver(SortedSet<TopicPartition> partitions, Runnable done) {
    if (inHand == partitions) {
      inHand = Collections.emptySortedSet();
      stage.chronicle().log(() -> node.name() + " has released " + partitions);
      letGo(partitions);
      done.run();
    }
  }

  @Override
  public void lost(SortedSet<TopicPartition> partitions) {
    stage.world().count(CoveragePoint.REBALANCE_UNHEARD.description());
    stage.chronicle().log(() -> node.name() + " lost " + partitions);
    inHand = Collections.emptySortedSet();
    letGo(partitions);
  }

  private boolean isJoinLost() {
    long toNanos = Math.min(joinedNanos, stage.world().nanos());
    return stage.history().losses().ofGroup(group).stream()
        .anyMatch(loss -> loss.overlaps(joiningNanos, toNanos));
  }

  private void letGo(SortedSet<TopicPartition> partitions) {
    assigned.removeAll(partitions);
    stage.history().letGo(node.name(), group, partitions);
  }

  @Override
  public void failed(ErrorCode code, String message) {
    stage.world().count("member gets " + code);
    stage.chronicle().log(() -> node.name() + " gets " + code + " " + message);
    if (consumer != null) {
      skipDamage(consumer, assigned);
      if (code == ErrorCode.FENCED_INSTANCE_ID && !closed && isJoinLost()) {
        // The coordinator has lost that this member replaced another. The application restarts.
        consumer.abandon();
        lost(assigned());
        start.run();
      }
    }
  }
}
