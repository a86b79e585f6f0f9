package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tables.catalog.TableStatus;
import barnabas.tables.writer.ModelRecords.Format;
import barnabas.tables.writer.ModelRecords.Sent;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;

/// One seed of [TableModelTest]: random steps on a topic and its table. After each run of the
/// writer, each loss must have been named, no other loss may have been named, and the table must
/// have the model's rows.
final class TableModel {
  private static final int STEPS = 40;
  private static final int REWRITES = 2;

  private final long seed;
  private final Random random;
  private final TableRig.Topic table;
  private final ModelTopic topic;
  private final ModelRecords records;
  private final ModelRewrite rewrites;
  private final boolean hasKeys;
  private final boolean hasChanges;
  private final Map<Integer, Sent> sent = new HashMap<>();
  private final List<String> steps = new ArrayList<>();
  private final List<ModelTopic.Backup> backups = new ArrayList<>();
  private final Map<Long, State> snapshots = new HashMap<>();
  private final Set<Long> staged = new HashSet<>();
  private State state = new State(List.of(), List.of(List.of(), List.of()));
  private boolean hasStarted;

  /// Whether another engine has done more than to rewrite files, since the last run.
  private boolean isChanged;

  /// Whether snapshots with the writer's position may have been expired.
  private boolean isCut;

  /// Whether a row has got two keys by the operator's decision. The model ends there.
  private boolean isSplit;

  /// Whether a restore has taken records away that the table had read.
  private boolean wasRewound;

  /// A part of the reason of a blocked table.
  private enum Loss {
    RETENTION("were deleted before"),
    COMPACTION("compaction"),
    RESTORE("restored to an earlier point"),
    KEYS("key schema"),
    ENGINE("another engine");

    private final String words;

    Loss(String words) {
      this.words = words;
    }
  }

  /// A table.
  ///
  /// @param read for each partition, the records before its position
  /// @param lacking the rows that another engine has deleted
  private record State(List<Sent> rows, List<List<Sent>> read, List<Sent> lacking) {
    State(List<Sent> rows, List<List<Sent>> read) {
      this(rows, read, List.of());
    }
  }

  TableModel(TableRig rig, long seed) {
    this.seed = seed;
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    Format format = Format.values()[Math.floorMod(seed, Format.values().length)];
    hasChanges = format == Format.CHANGES;
    hasKeys = hasChanges || random.nextInt(3) > 0;
    table = rig.topic("iceberg.mode=" + (hasKeys ? "upsert" : "append"), "iceberg.snapshots=6");
    topic = new ModelTopic(rig, table);
    records = new ModelRecords(random, table, format);
    rewrites = new ModelRewrite(rig, table, random, steps);
    steps.add(format + " " + table.configs);
  }

  void run() {
    try {
      send(true);
      if (random.nextInt(3) == 0) {
        IntStream.range(0, 8).forEach(_ -> send(false));
        topic.compact(true);
        send(true);
      }
      write();
      for (int i = 0; i < STEPS && !isSplit; i++) {
        step();
      }
      write();
      // At the end, so that each seed of TableMutants keeps its earlier steps.
      for (int i = 0; i < REWRITES && !isSplit; i++) {
        IntStream.range(0, random.nextInt(8)).filter(_ -> !isSplit).forEach(_ -> step());
        rewrite();
      }
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ":\n" + String.join("\n", steps), e);
    } finally {
      table.writer.close();
    }
  }

  private void step() {
    switch (random.nextInt(24)) {
      case 0, 1, 2, 3, 4 -> write();
      case 5, 6 -> steps.add("schema " + records.changeSchema());
      case 7 -> steps.add("key schema " + records.changeKeySchema());
      case 8, 9 -> {
        boolean purges = random.nextInt(4) > 0;
        steps.add("compact, purges: " + purges);
        topic.compact(purges);
      }
      case 10 -> changeTopic();
      case 11 -> {
        steps.add("backup " + backups.size());
        backups.add(topic.backUp());
      }
      case 12, 13 -> restore();
      case 14, 15, 16 -> useAnotherEngine(table.table().table());
      default -> IntStream.range(0, 1 + random.nextInt(5)).forEach(_ -> send(false));
    }
  }

  /// The new table must be that of a topic which never had one.
  private void rewrite() {
    List<Sent> before = rows();
    Set<Integer> present = topic.present();
    String blocks = isSplit ? Loss.KEYS.words : rewrites.run(() -> send(false));
    isSplit = blocks.contains(Loss.KEYS.words);
    if (!hasKeys && !before.stream().allMatch(each -> present.contains(each.serial()))) {
      assertThat(blocks).as("the dropped rows are named").contains("is ready, but lacks");
    }
    state = new State(List.of(), List.of(List.of(), List.of()));
    hasStarted = isChanged = isCut = wasRewound = false;
    snapshots.clear();
    staged.clear();
    write();
  }

  private void send(boolean isRow) {
    for (Sent each : records.draw(isRow)) {
      steps.add("send " + each + " to " + each.partition());
      sent.put(each.serial(), each);
      topic.send(each);
    }
  }

  private void changeTopic() {
    if (random.nextBoolean()) {
      steps.add("grow");
      topic.grow();
    } else {
      int partition = random.nextInt(2);
      long offset = random.nextInt(1 + topic.history().get(partition).size());
      steps.add("delete before " + offset + " in " + partition);
      topic.deleteBefore(partition, offset);
    }
  }

  private void restore() {
    if (backups.isEmpty()) {
      steps.add("backup 0");
      backups.add(topic.backUp());
    }
    int index = random.nextBoolean() ? backups.size() - 1 : random.nextInt(backups.size());
    steps.add("restore " + index);
    topic.restore(backups.get(index));
    if (random.nextBoolean()) {
      write();
      steps.add("restore again");
      topic.restore(backups.get(index));
    }
  }

  private void useAnotherEngine(Table other) {
    List<DataFile> files = TableRig.filesWithoutDeletes(other);
    int kind = random.nextInt(6);
    steps.add("another engine: " + kind);
    if (kind == 0 && !files.isEmpty()) {
      other.newDelete().deleteFile(files.get(random.nextInt(files.size()))).commit();
      List<Sent> left = rows();
      List<Sent> lacking = new ArrayList<>(state.lacking);
      state.rows.stream().filter(each -> !left.contains(each)).forEach(lacking::add);
      state = new State(left, state.read, lacking);
      isChanged = true;
    } else if (kind == 1 && !files.isEmpty()) {
      other.newDelete().deleteFile(files.getFirst()).commit();
      other.newAppend().appendFile(TableRig.copy(other, files.getFirst())).commit();
      isChanged = true;
    } else if (kind == 2) {
      other.newAppend().stageOnly().commit();
      other.snapshots().forEach(this::noteIfStaged);
    } else if (kind == 3) {
      other.expireSnapshots().expireOlderThan(Long.MAX_VALUE).retainLast(1).commit();
      staged.clear();
      isCut = true;
    } else {
      other.rewriteManifests().clusterBy(_ -> 0).commit();
      other.manageSnapshots().createTag("t" + steps.size(), snapshotId(other)).commit();
    }
    snapshots.put(snapshotId(other), state);
    if (random.nextInt(3) == 0) {
      rollBack(other);
    }
  }

  private void noteIfStaged(Snapshot snapshot) {
    if (snapshot.sequenceNumber() == table.table().metadata().lastSequenceNumber()) {
      staged.add(snapshot.snapshotId());
    }
  }

  private void rollBack(Table other) {
    List<Snapshot> known =
        table.table().metadata().snapshots().stream()
            .filter(each -> snapshots.containsKey(each.snapshotId()))
            .toList();
    Snapshot target = known.get(random.nextInt(known.size()));
    steps.add("roll back to sequence number " + target.sequenceNumber());
    other.manageSnapshots().setCurrentSnapshot(target.snapshotId()).commit();
    state = snapshots.get(target.snapshotId());
    isChanged = true;
    isCut |= !target.summary().containsKey("barnabas.position");
  }

  private void write() {
    if (isSplit) {
      return;
    }
    List<List<Sent>> history = topic.history();
    Set<Integer> present = topic.present();
    Predicate<Sent> isPresent = each -> present.contains(each.serial());
    Set<Loss> certain = EnumSet.noneOf(Loss.class);
    Set<Loss> possible = EnumSet.noneOf(Loss.class);
    List<Sent> unread = new ArrayList<>();
    for (int i = 0; i < history.size(); i++) {
      unread.addAll(unread(i, history.get(i), certain));
    }
    List<Sent> readable = apply(unread.stream().filter(isPresent).toList());
    if (hasStarted) {
      predict(unread, isPresent, certain, possible);
    }
    predictKeys(unread, isPresent, possible);

    Set<Loss> named = resumeUntilRunning();

    steps.add("write: named " + named + ", certain " + certain + ", possible " + possible);
    possible.addAll(certain);
    assertThat(possible).as("the losses that may be named").containsAll(named);
    if (isCut && named.contains(Loss.ENGINE)) {
      // Without a position, the writer can only tell that the rows differ from the topic.
      certain.clear();
    }
    assertThat(named).as("the named losses").containsAll(certain);
    isSplit = named.contains(Loss.KEYS);
    if (isSplit) {
      return;
    }
    List<Sent> rows = rows();
    assertThat(rows).doesNotHaveDuplicates();
    if (!isCut) {
      assertThat(rows).as("the rows").containsExactlyInAnyOrderElementsOf(readable);
    } else if (named.isEmpty()) {
      // Rows that another engine has deleted at a partition's end may be written again.
      assertThat(rows)
          .as("the rows")
          .filteredOn(
              each -> readable.contains(each) || !isPresent.test(each) || !isNewest(each, history))
          .containsExactlyInAnyOrderElementsOf(readable);
    }
    assertThat(table.errors().stream().map(this::source).toList())
        .doesNotHaveDuplicates()
        .allMatch(Sent::isBad);
    state = new State(rows, history);
    hasStarted = true;
    isChanged = false;
    isCut = false;
    Table written = table.table().table();
    snapshots.put(snapshotId(written), state);
    assertThat(staged).as("staged snapshots").allMatch(id -> written.snapshot(id) != null);
    if (random.nextInt(3) == 0) {
      checkVerification(isPresent);
    }
  }

  private void checkVerification(Predicate<Sent> isPresent) {
    TableStatus.Verification verdict = table.verify();
    // The row of a record that a restore took away can't be checked once the record that now has
    // its offset is gone. With keys, that holds only before the log's start: after it, compaction
    // would have left a newer record of the row's key.
    List<List<Sent>> history = topic.history();
    List<Sent> checkable = hasKeys ? rowsFromLogStart() : List.of();
    List<Sent> known =
        state.rows.stream()
            .filter(row -> history.get(row.partition()).contains(row) || checkable.contains(row))
            .toList();
    boolean areUnchecked =
        verdict.differences() == 0 && verdict.unchecked() >= state.rows.size() - known.size();
    assertThat(verdict.differences() == 0)
        .as("the verdict %s", table.writer.status())
        .isEqualTo(equalsTopic(isPresent, areUnchecked ? known : state.rows));
  }

  /// The records of a partition from the first that the table has not read, up to the end.
  private List<Sent> unread(int partition, List<Sent> history, Set<Loss> certain) {
    List<Sent> read = state.read.get(partition);
    int shared = 0;
    while (shared < Math.min(read.size(), history.size())
        && read.get(shared).equals(history.get(shared))) {
      shared++;
    }
    if (shared < read.size()) {
      certain.add(Loss.RESTORE);
    }
    long start = topic.start(partition);
    if (hasStarted && start > shared) {
      certain.add(Loss.RETENTION);
    }
    return history.subList((int) Math.max(start, shared), history.size());
  }

  private void predict(
      List<Sent> unread, Predicate<Sent> isPresent, Set<Loss> certain, Set<Loss> possible) {
    if (!apply(unread).equals(apply(unread.stream().filter(isPresent).toList()))) {
      certain.add(Loss.COMPACTION);
    }
    if (!unread.stream().allMatch(isPresent)) {
      possible.add(Loss.COMPACTION);
    }
    if (isCut) {
      predictWithoutPosition(isPresent, certain, possible);
    }
    if (state.lacking.stream().anyMatch(isPresent.and(each -> isNewest(each, state.read)))) {
      (isCut ? possible : certain).add(Loss.ENGINE);
    }
    if ((isChanged || isCut) && !equalsTopic(isPresent, state.rows)) {
      possible.add(Loss.ENGINE);
    }
  }

  /// A tombstone whose change is gone does not tell the source of its key schema.
  private void predictKeys(List<Sent> unread, Predicate<Sent> isPresent, Set<Loss> possible) {
    if (hasChanges && !unread.stream().allMatch(isPresent)) {
      possible.add(Loss.KEYS);
    }
  }

  /// The writer continues after each partition's last row, so it can't tell whether the records
  /// from there on that are gone had rows.
  private void predictWithoutPosition(
      Predicate<Sent> isPresent, Set<Loss> certain, Set<Loss> possible) {
    for (int i = 0; i < state.read.size(); i++) {
      List<Sent> read = state.read.get(i);
      int next = 1 + state.rows.stream().mapToInt(read::indexOf).max().orElse(-1);
      if (!read.subList(next, read.size()).stream().allMatch(isPresent)) {
        possible.add(Loss.COMPACTION);
      }
      if (topic.start(i) > next) {
        possible.add(Loss.RETENTION);
      }
      if (wasRewound && topic.start(i) > 0) {
        possible.add(Loss.RESTORE);
      }
    }
    // The row of a record that an earlier restore has lost counts as read again.
    List<List<Sent>> history = topic.history();
    if (!state.rows.stream().allMatch(row -> history.get(row.partition()).contains(row))) {
      possible.add(Loss.RESTORE);
    } else if (certain.remove(Loss.RESTORE)) {
      // The lost records have left no row.
      possible.add(Loss.RESTORE);
    }
  }

  private Set<Loss> resumeUntilRunning() {
    Set<Loss> named = EnumSet.noneOf(Loss.class);
    for (int count = 0; ; count++) {
      TableStatus status = table.run(table.writer);
      if (status.state() == TableStatus.State.RUNNING) {
        wasRewound |= named.contains(Loss.RESTORE);
        return named;
      }
      steps.add(status.state() + ": " + status.reason());
      assertThat(status.state()).isEqualTo(TableStatus.State.BLOCKED);
      assertThat(count).as("the number of resumptions").isLessThan(10);
      named.add(
          Stream.of(Loss.values())
              .filter(each -> status.reason().contains(each.words))
              .findFirst()
              .orElseThrow());
      table.configs.put("iceberg.resume", status.resumeToken());
    }
  }

  /// The rows after some further records.
  private List<Sent> apply(List<Sent> further) {
    List<Sent> rows = new ArrayList<>(state.rows);
    for (Sent each : further) {
      rows.removeIf(row -> hasKeys ? row.identity().equals(each.identity()) : row.equals(each));
      if (hasKeys ? each.values() != null : !each.isBad()) {
        rows.add(each);
      }
    }
    rows.sort(Comparator.comparing(Sent::serial));
    return rows;
  }

  private boolean isNewest(Sent record, List<List<Sent>> partitions) {
    List<Sent> read = partitions.get(record.partition());
    return read.contains(record)
        && (!hasKeys
            || read.subList(read.indexOf(record) + 1, read.size()).stream()
                .noneMatch(each -> each.identity().equals(record.identity())));
  }

  /// Whether the rows are those of the read records, as far as the topic still has these.
  private boolean equalsTopic(Predicate<Sent> isPresent, List<Sent> rows) {
    Map<Object, Sent> newest = new HashMap<>();
    state.read.stream()
        .flatMap(List::stream)
        .filter(isPresent)
        .forEach(each -> newest.put(hasKeys ? each.identity() : each, each));
    List<List<Sent>> history = topic.history();
    for (Sent row : rows) {
      Sent record = newest.get(hasKeys ? row.identity() : row);
      int offset = history.get(row.partition()).indexOf(row);
      if (record == null
          ? offset < 0 || (hasKeys && offset >= topic.start(row.partition()))
          : !record.equals(row)) {
        return false;
      }
    }
    return newest.values().stream()
        .filter(each -> hasKeys ? each.values() != null : !each.isBad())
        .allMatch(state.rows::contains);
  }

  /// The records of the table's rows. Each row must have its record's values.
  private List<Sent> rows() {
    List<Sent> found = new ArrayList<>();
    int columnCount = table.columns().size();
    for (Record row : TableRig.read(table.table())) {
      Sent record = source(row);
      Set<String> values = new HashSet<>();
      IntStream.rangeClosed(1, columnCount).forEach(i -> TableRig.addValues(row.get(i), values));
      assertThat(values)
          .as("the values of %s", record)
          .isEqualTo(record.values() == null ? Set.of() : record.values());
      found.add(record);
    }
    return found;
  }

  /// The records of the rows whose offsets are not before their partition's start.
  private List<Sent> rowsFromLogStart() {
    return TableRig.read(table.table()).stream()
        .filter(row -> (long) TableRig.kafka(row, "offset") >= topic.start(source(row).partition()))
        .map(this::source)
        .toList();
  }

  private Sent source(Record row) {
    long timestampMs =
        ((OffsetDateTime) TableRig.kafka(row, "timestamp")).toInstant().toEpochMilli();
    return sent.get((int) (timestampMs - Sent.FIRST_MS));
  }

  private static long snapshotId(Table table) {
    return table.currentSnapshot().snapshotId();
  }
}
