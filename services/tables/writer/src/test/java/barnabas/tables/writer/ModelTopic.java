package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.records.CheckedBatches;
import barnabas.client.CopyAdmin;
import barnabas.client.FormerIds;
import barnabas.client.TopicPartition;
import barnabas.record.BatchFilter;
import barnabas.record.BoundedRecords;
import barnabas.record.RecordBatch;
import barnabas.tables.writer.ModelRecords.Sent;
import barnabas.wire.ImportRecordsResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.IntStream;

/// The topic of a [TableModel], with all records that it ever had.
final class ModelTopic {
  private static final Map<String, String> KEEPING =
      Map.of("retention.ms", "-1", "cleanup.policy", "delete", "segment.ms", "1");

  private final TableRig rig;
  private final TableRig.Topic topic;
  private final BlockingAdmin admin;

  /// For each partition, the record at each offset.
  private List<List<Sent>> history = List.of(new ArrayList<>(), new ArrayList<>());

  private int partitionCount = 2;

  /// As the command `backup` keeps it.
  record Backup(
      String id,
      String formerIds,
      List<List<Sent>> history,
      List<Long> starts,
      List<List<RecordBatch>> batches) {}

  ModelTopic(TableRig rig, TableRig.Topic topic) {
    this.rig = rig;
    this.topic = topic;
    admin = rig.context.log().admin();
    alter(KEEPING);
  }

  List<List<Sent>> history() {
    return history.stream().map(List::copyOf).toList();
  }

  void send(Sent record) {
    long offset = history.get(record.partition()).size();
    var sent =
        rig.producer
            .send(
                topic.record(
                    record.partition(), record.timestampMs(), record.key(), record.value()))
            .join();
    assertThat(sent.offset()).isEqualTo(offset);
    history.get(record.partition()).add(record);
  }

  /// The policy is changed back, so that only the log tells of the compaction.
  void compact(boolean purges) {
    alter(
        Map.of(
            "cleanup.policy", "compact",
            "min.cleanable.dirty.ratio", "0",
            "max.compaction.lag.ms", "1",
            "delete.retention.ms", purges ? "0" : "1000000000000"));
    rig.broker.advance(Duration.ofSeconds(8));
    alter(KEEPING);
    rig.broker.advance(Duration.ofMillis(1));
  }

  /// Compacts until a partition has only so many records. One call of [#compact] may do less.
  void compactTo(int partition, int recordCount) {
    for (int tries = 0;
        batches(partition).stream().mapToInt(RecordBatch::recordCount).sum() > recordCount;
        tries++) {
      assertThat(tries).as("the passes of compaction").isLessThan(50);
      compact(true);
    }
  }

  void deleteBefore(int partition, long offset) {
    rig.admin.deleteRecords(Map.of(partition(partition), offset)).join();
  }

  void grow() {
    rig.admin.growTopic(topic.name, ++partitionCount).join();
  }

  long start(int partition) {
    return TopicBounds.read(admin, topic.name).starts().get(partition(partition));
  }

  /// The serial numbers of the records that the broker still has.
  Set<Integer> present() {
    Set<Integer> serials = new HashSet<>();
    for (int i = 0; i < history.size(); i++) {
      for (RecordBatch batch : batches(i)) {
        try (var records = new BoundedRecords(batch, 1 << 20)) {
          while (records.hasNext()) {
            serials.add((int) (records.next().timestampMs() - Sent.FIRST_MS));
          }
        }
      }
    }
    return serials;
  }

  Backup backUp() {
    List<Integer> partitions = IntStream.range(0, history.size()).boxed().toList();
    return new Backup(
        TopicBounds.read(admin, topic.name).id().toString(),
        topic.configs.getOrDefault("import.former.ids", ""),
        history(),
        partitions.stream().map(this::start).toList(),
        partitions.stream().map(this::batches).toList());
  }

  /// Deletes the topic, and imports the backup as the command `restore` does.
  void restore(Backup backup) {
    restore(backup, List.of());
  }

  /// As a standby that has the backup's records is promoted. The history no longer has the offsets.
  void promote(Backup backup) {
    long end = backup.history.getFirst().size();
    restore(
        backup, List.of(BatchFilter.placeholder(end, 2 * FormerIds.UNUSED_OFFSETS_MIN - 1, 0, -1)));
  }

  /// @param gap follows the records of the first partition
  private void restore(Backup backup, List<RecordBatch> gap) {
    rig.admin.deleteTopic(topic.name).join();
    Map<String, String> configs = new HashMap<>(KEEPING);
    configs.put("import.source", "backup");
    rig.broker.createTopic(topic.name, partitionCount, configs);
    var id = TopicBounds.read(admin, topic.name).id();
    List<Long> ends = backup.history.stream().map(each -> (long) each.size()).toList();
    for (int i = 0; i < ends.size(); i++) {
      ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
      backup.batches.get(i).forEach(batch -> bytes.put(batch.bytes()));
      List<RecordBatch> more = i == 0 ? gap : List.of();
      more.forEach(batch -> bytes.put(batch.bytes()));
      var batches =
          Map.of(partition(i), new CopyAdmin.Batches(id, 0, backup.starts.get(i), bytes.flip()));
      SortedMap<TopicPartition, ImportRecordsResponse.ImportResult> results =
          admin.ask((one, reply) -> new CopyAdmin(one).append(batches, reply));
      assertThat(results.get(partition(i)).endOffset())
          .as("%s", results)
          .isEqualTo(more.isEmpty() ? ends.get(i) : more.getLast().nextOffset());
    }
    Map<String, String> end = new HashMap<>();
    end.put("import.source", null);
    alter(end);
    List<Integer> epochs =
        backup.batches.stream()
            .map(each -> each.isEmpty() ? -1 : each.getLast().partitionLeaderEpoch())
            .toList();
    topic.configs.put(
        "import.former.ids",
        FormerIds.parse(backup.formerIds)
            .withLastEpochs(backup.id, epochs)
            .configOfCopy(backup.id, ends, ends));
    history = backup.history.stream().<List<Sent>>map(ArrayList::new).toList();
  }

  private List<RecordBatch> batches(int index) {
    TopicBounds bounds = TopicBounds.read(admin, topic.name);
    TopicPartition partition = partition(index);
    List<RecordBatch> all = new ArrayList<>();
    for (long offset = bounds.starts().get(partition); offset < bounds.ends().get(partition); ) {
      var position = Map.of(partition, new CopyAdmin.Position(bounds.id(), offset, -1));
      SortedMap<TopicPartition, CopyAdmin.Fetched> fetched =
          admin.ask(
              (one, reply) ->
                  new CopyAdmin(one)
                      .fetch(position, new CopyAdmin.Limits(true, 0, 1 << 20, 0), reply));
      var batches = CheckedBatches.of(partition, offset, fetched.get(partition));
      all.addAll(batches.all());
      offset = batches.nextOffset();
    }
    return all;
  }

  private void alter(Map<String, String> configs) {
    rig.admin.alterTopic(topic.name, configs).join();
  }

  private TopicPartition partition(int index) {
    return new TopicPartition(topic.name, index);
  }
}
