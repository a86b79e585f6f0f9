package barnabas.compat.answers;

import java.util.List;

/// Which values a setting may have: only checked, never set.
final class ValueQuestions {
  static List<Script> all() {
    return List.of(
        new Script("values of topics", ValueQuestions::topics),
        new Script("values of brokers", ValueQuestions::brokers),
        new Script("values of groups", ValueQuestions::groups));
  }

  private static final String CHANGE =
      "%1$s = %2$s | IncrementalAlterConfigs validateOnly: true, resources: [{resourceType: %3$d,"
          + " resourceName: '%4$s', configs: [{name: %1$s, value: '%2$s'}]}]";

  private static void ask(Requester broker, int type, String name, String settings) {
    for (String line : settings.lines().toList()) {
      String[] parts = line.split(" = ?", 2);
      for (String value : parts[1].split(" *\\| *", -1)) {
        broker.once(CHANGE.formatted(parts[0], value, type, name));
      }
    }
  }

  private static void topics(Requester broker) {
    broker.topic("valued", 1, "");
    ask(
        broker,
        2,
        "valued",
        """
        cleanup.policy = delete | compact | compact,delete | delete, compact | delete,delete | COMPACT | none | nope | ,
        compression.type = gzip | GZIP | producer | uncompressed | none | zstd,lz4 | brotli
        compression.gzip.level = -1 | 0 | 1 | 9 | 10
        compression.lz4.level = 0 | 1 | 17 | 18
        compression.zstd.level = -131072 | -131073 | 22 | 23 | 3.5
        delete.retention.ms = 0 | -1 | 1000 | 1e3 | 1,000 | 1000ms | 9223372036854775807 | 9223372036854775808
        file.delete.delay.ms = 0 | -1
        flush.messages = 0 | 1 | -1
        flush.ms = 0 | -1
        follower.replication.throttled.replicas = * | 0:1 | 0:1,1:1 | 0 | none | a:b
        index.interval.bytes = 0 | -1 | 4096
        leader.replication.throttled.replicas = * | 0:1 | x
        local.retention.bytes = -2 | -1 | -3 | 100
        local.retention.ms = -2 | -1 | -3 | 100
        max.compaction.lag.ms = 0 | 1 | -1
        max.message.bytes = -1 | 0 | 1 | 2147483647 | 2147483648
        message.timestamp.after.max.ms = -1 | 0 | 1
        message.timestamp.before.max.ms = -1 | 0 | 1
        message.timestamp.type = CreateTime | createtime | LogAppendTime | Now
        min.cleanable.dirty.ratio = -0.1 | 0 | 0.5 | 1 | 1.1 | half | 0,5
        min.compaction.lag.ms = -1 | 0 | 1
        min.insync.replicas = 0 | 1 | 2 | -1
        preallocate = true | TRUE | yes | 1
        remote.storage.enable = true | false
        retention.bytes = -1 | -2 | 0 | 1099511627776 | 1GB
        retention.ms = -1 | -2 | 0 | 7d | 604800000 | +5
        segment.bytes = 1 | 13 | 14 | 1048575 | 1048576 | 2147483647 | 2147483648
        segment.index.bytes = 3 | 4 | 0
        segment.jitter.ms = -1 | 0
        segment.ms = 0 | 1 | -1
        unclean.leader.election.enable = true | maybe
        message.format.version = 3.0
        message.downconversion.enable = true
        """);
  }

  private static void brokers(Requester broker) {
    ask(
        broker,
        4,
        "",
        """
        background.threads = 0 | 1 | 20 | 1000
        compression.type = gzip | nope
        log.cleaner.threads = 0 | 1
        log.cleanup.policy = compact | nope
        log.flush.interval.messages = 0 | 5
        log.message.timestamp.type = LogAppendTime | nope
        log.retention.bytes = -1 | -2
        log.retention.ms = -1 | 0 | 5 | -5 | soon
        log.flush.interval.ms = -1 | 0
        log.roll.jitter.ms = -1 | 0
        log.retention.check.interval.ms = 5
        log.retention.hours = 5
        log.roll.ms = 0 | 5 | -1
        log.segment.bytes = 1 | 1048576
        message.max.bytes = -1 | 5
        min.insync.replicas = 0 | 1
        num.io.threads = 0 | 8 | 100
        num.network.threads = 0 | 3
        num.partitions = 5
        auto.create.topics.enable = false
        compression.gzip.level = -1 | 0 | 9 | 10
        compression.lz4.level = 0 | 17 | 18
        compression.zstd.level = 22 | 23
        group.consumer.assignment.interval.ms = -1 | 0 | 5
        log.cleaner.backoff.ms = -1 | 0 | 5
        log.cleaner.dedupe.buffer.size = 0 | 1 | 1048576 | 134217728
        log.cleaner.delete.retention.ms = -1 | 0
        log.cleaner.io.buffer.load.factor = 0 | 0.5 | 1 | 2
        log.cleaner.io.buffer.size = -1 | 0 | 1024
        log.cleaner.io.max.bytes.per.second = 0 | 1 | 0.5
        log.cleaner.max.compaction.lag.ms = 0 | 1
        log.cleaner.min.cleanable.ratio = -1 | 0.5 | 2
        log.cleaner.min.compaction.lag.ms = -1 | 0
        log.index.interval.bytes = -1 | 0
        log.index.size.max.bytes = 3 | 4
        log.message.timestamp.after.max.ms = -1 | 0
        log.message.timestamp.before.max.ms = -1 | 0
        log.preallocate = true | maybe
        log.segment.delete.delay.ms = -1 | 0
        max.connection.creation.rate = -1 | 0 | 5
        max.connections = -1 | 5 | many
        max.connections.per.ip = -1 | 5
        max.connections.per.ip.overrides = 127.0.0.1:5 | 127.0.0.1 | 127.0.0.1:x | :5 | 127.0.0.1:5, localhost:7
        max.decompressed.message.bytes = 0 | 1 | 2147483639 | 2147483640
        num.recovery.threads.per.data.dir = 0 | 2
        num.replica.fetchers = 0 | 1
        producer.id.expiration.ms = 0 | 1
        transaction.partition.verification.enable = false
        queued.max.requests = 5
        socket.send.buffer.bytes = 5
        log.dirs = /tmp
        unclean.leader.election.enable = true | maybe
        """);
  }

  private static void groups(Requester broker) {
    ask(
        broker,
        32,
        "valued",
        """
        consumer.session.timeout.ms = 1 | 44999 | 45000 | 60000 | 60001 | soon
        consumer.assignment.interval.ms = -1 | 0 | 1000 | 15001
        consumer.heartbeat.interval.ms = 1 | 4999 | 5000 | 15000 | 15001
        """);
  }

  private ValueQuestions() {}
}
