package barnabas.chaos.scenario;

import barnabas.chaos.client.AdminWorkload;
import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.process.ClientProcess;
import barnabas.chaos.process.RecordingProxy;
import barnabas.chaos.process.ScenarioContext;
import barnabas.harness.Program;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// The records and committed offsets that clients read from the first release's data folder, which
/// `workshop/releases` keeps.
///
/// @param values by partition and offset, or by partition and key where that is compacted
/// @param offsets by group
public record StoredFolder(
    Map<String, ByteBuffer> values, Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets) {
  private static final String PROMISE = "data of the first release is kept";

  /// Its groups have been idle since the day it was made.
  public static final String KEEP_OFFSETS = "offsets.retention.minutes=" + Integer.MAX_VALUE;

  private static final String ARCHIVE = "workshop/releases/src/test/resources/f18e3c6-killed.zip";
  private static final String COMPACTED = "compacted";
  private static final List<String> TOPICS = List.of("codecs", COMPACTED, "reborn", "trimmed");
  private static final List<String> GROUPS = List.of("classic", "consumer");
  private static final Duration POLL = Duration.ofMillis(200);

  public static void unpack(Path home, Path folder) throws IOException, InterruptedException {
    Program.output(
        ClientProcess.PYTHON, "-m", "zipfile", "-e", "" + home.resolve(ARCHIVE), "" + folder);
  }

  /// Bypasses the checkers, because they never saw these records written.
  static StoredFolder read(ScenarioContext context) throws InterruptedException {
    var found = new StoredFolder(new TreeMap<>(), new TreeMap<>());
    Map<String, Object> settings =
        AdminWorkload.settings(context.bootstrap(), RecordingProxy.UNCHECKED_CLIENT_ID);
    try (Admin admin = Admin.create(settings);
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      for (String group : GROUPS) {
        found.offsets.put(
            group,
            FinalStateReader.got(
                admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()));
      }
      List<TopicPartition> all =
          TOPICS.stream()
              .flatMap(topic -> consumer.partitionsFor(topic).stream())
              .map(each -> new TopicPartition(each.topic(), each.partition()))
              .toList();
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      context.await(
          "the old topics are read",
          () -> {
            consumer.poll(POLL).forEach(found::add);
            return ends.entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
          });
    }
    if (found.values.isEmpty() || found.offsets.containsValue(Map.of())) {
      throw new Violation(PROMISE, "found only " + found);
    }
    return found;
  }

  private void add(ConsumerRecord<String, byte[]> record) {
    String place =
        "%s-%d %s"
            .formatted(
                record.topic(),
                record.partition(),
                record.topic().equals(COMPACTED) ? record.key() : record.offset());
    values.compute(
        place, (_, _) -> record.value() == null ? null : ByteBuffer.wrap(record.value()));
  }

  void requireKept(ScenarioContext context) throws InterruptedException {
    StoredFolder now = read(context);
    if (!now.equals(this)) {
      throw new Violation(PROMISE, this + " has become " + now);
    }
    context.figures().count("records of the first release that were found again", values.size());
  }
}
