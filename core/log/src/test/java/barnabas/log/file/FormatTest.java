package barnabas.log.file;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.journal.JournalFormat;
import barnabas.log.journal.JournalHeader;
import barnabas.log.journal.JournalHeaders;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.record.BatchBuilder;
import barnabas.wire.UnknownTag;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests that the small files of a directory are extensible: fields that a later release adds
/// survive this release.
class FormatTest {
  private static final LogId LOG = LogWorld.LOG;
  private static final List<UnknownTag> TAGS =
      List.of(
          new UnknownTag(3, ByteBuffer.wrap(new byte[] {1, 2, 3})),
          new UnknownTag(700, ByteBuffer.wrap(new byte[200])));

  @Test
  void whatALaterReleaseAddsToAFileSurvivesThisOne() {
    LogWorld w = LogWorld.calm();
    append(w, 0);
    w.stopAndStart();
    w.node.kill();
    w.onDisk(FormatTest::addTags);

    w.start();
    w.open(LOG);
    append(w, 1);
    w.onLoop(() -> w.log.deleteRecordsBefore(1, Outcome.of(_ -> {}, LogWorld::fail)));
    w.stopAndStart();
    w.node.kill();

    assertThat(w.onDisk(FormatTest::tags))
        .containsOnlyKeys(
            "checkpoint", "clean-shutdown", "compacted", "epochs", "facts", "journal", "producers")
        .allSatisfy((_, tags) -> assertThat(tags).isEqualTo(TAGS));
  }

  private static void append(LogWorld w, int number) {
    LogWorld.appended(
        w.result(
            new BatchBuilder()
                .baseOffset(number)
                .leaderEpoch(number)
                .producer(77, (short) 0, number)
                .append(1_000, null, ByteBuffer.wrap(new byte[500]))
                .build()));
    w.until(() -> w.log.syncedOffset() == w.log.endOffset());
  }

  /// As a later release would write the files.
  private static boolean addTags(Folder folder) throws IOException {
    Map<LogId, Checkpoint.Entry> entries = new TreeMap<>(Checkpoint.read(folder));
    entries.replaceAll((_, entry) -> entry.withTags(TAGS));
    Checkpoint.store(folder, entries);

    LogMetadata facts = LogMetadata.read(folder, LOG).facts();
    new LogMetadata(
            facts.generation(), facts.startOffset(), facts.journalFloor(), facts.cut(), false, TAGS)
        .store(folder, LOG);

    EpochFile.Content epochs = EpochFile.read(folder, LOG);
    ByteBuffer content =
        EpochFile.encode(
            ChecksummedFile.VERSION,
            new EpochFile.Content(epochs.generation(), epochs.upTo(), epochs.entries(), TAGS));
    ChecksummedFile.replace(folder, LOG.folderName(), LogFiles.EPOCHS, content);

    CompactedFile.store(folder, LOG, new CompactedFile.Content(0, 0, Long.MAX_VALUE, TAGS));

    String snapshot = snapshot(folder);
    long offset = LogFiles.producersOffset(snapshot.substring(snapshot.indexOf('/') + 1));
    ProducerStates states = producers(folder);
    states.entries().forEach(entry -> entry.tags = TAGS);
    ChecksummedFile.write(
        folder, snapshot, ProducerSnapshot.encode(ChecksummedFile.VERSION, offset, states));

    new Checkpoint.CleanMark(ChecksummedFile.VERSION, Checkpoint.CLEAN, TAGS).store(folder);

    DiskFile ring = folder.openDurable(JournalFormat.FILE);
    tagged(JournalHeaders.read(ring).newest())
        .write(ring, Folder.alignedBuffer(Folder.SECTOR_BYTES));
    ring.close();
    return true;
  }

  private static JournalHeader tagged(JournalHeader head) {
    return new JournalHeader(
        head.version(),
        head.groupVersion(),
        head.generation(),
        head.runId(),
        head.capacityBytes(),
        head.basePosition(),
        head.startGroup(),
        head.startPosition(),
        head.groupBytesMax(),
        head.clean(),
        false,
        TAGS);
  }

  private static Map<String, List<UnknownTag>> tags(Folder folder) throws IOException {
    Map<String, List<UnknownTag>> tags = new TreeMap<>();
    tags.put("checkpoint", Checkpoint.read(folder).get(LOG).tags());
    tags.put("clean-shutdown", Checkpoint.CleanMark.read(folder).tags());
    tags.put("facts", LogMetadata.read(folder, LOG).facts().tags());
    tags.put("epochs", EpochFile.read(folder, LOG).tags());
    tags.put("compacted", CompactedFile.read(folder, LOG, 0).tags());
    tags.put("producers", producers(folder).entries().iterator().next().tags);
    DiskFile ring = folder.openDurable(JournalFormat.FILE);
    tags.put("journal", JournalHeaders.read(ring).newest().tags());
    ring.close();
    return tags;
  }

  private static ProducerStates producers(Folder folder) throws IOException {
    String path = snapshot(folder);
    long offset = LogFiles.producersOffset(path.substring(path.indexOf('/') + 1));
    return ProducerSnapshot.decode(path, at -> at == offset, ChecksummedFile.read(folder, path));
  }

  private static String snapshot(Folder folder) throws IOException {
    String newest =
        folder.list(LOG.folderName()).stream()
            .filter(name -> LogFiles.producersOffset(name) >= 0)
            .reduce((_, last) -> last)
            .orElseThrow();
    return LOG.folderName() + "/" + newest;
  }
}
