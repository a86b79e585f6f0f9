package barnabas.sim.fault;

import barnabas.log.file.LogFiles;
import barnabas.log.file.SummaryFile;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.sim.check.TopicModel;
import barnabas.sim.history.History;
import barnabas.sim.history.Values;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.EventLog;
import barnabas.world.Folder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/// Flips bits in stored record batches and reports the affected offsets to the checkers. From then
/// on, a broker may reject reads of these offsets, and of no others. Each instance is used once.
final class RecordCorrupter {
  private static final int DECOMPRESSED_BYTES_MAX = 1 << 20;

  /// The bytes before the part that a batch's own checksum covers, that checksum included.
  private static final int HEAD_BYTES = 21;

  /// The bytes that this checksum omits: a block's checksum covers them, but can't identify the
  /// batch, so all of the block's batches may be rejected (docs/format/log.md).
  private static final int UNCOVERED_BYTES = 17;

  private final BitFlipper rot;
  private final SimRandomness random;
  private final Models models;
  private final EventLog chronicle;
  private final long idBound;
  private final Map<String, Span> segments = new HashMap<>();

  /// Where the log in a folder ends. Its last batch is left alone: if the checkpoint is corrupted
  /// too, it would look like a torn write.
  private final Map<String, Long> ends = new HashMap<>();

  /// Finds the model that is notified of a batch's damage.
  interface Models {
    /// @return null to spare the batch
    @Nullable TopicModel of(String folder, RecordBatch batch);

    /// Derives a batch's topic from the ids of its records.
    static Models byRecordIds(History history) {
      return (_, batch) -> topicOf(history, batch);
    }
  }

  /// @param idBound only batches of records before this one are damaged
  RecordCorrupter(
      BitFlipper rot, SimRandomness random, Models models, EventLog chronicle, long idBound) {
    this.idBound = idBound;
    this.rot = rot;
    this.random = random;
    this.models = models;
    this.chronicle = chronicle;
  }

  /// Flips up to this many bits, each in a batch of its own.
  ///
  /// @param offsetBound by a log's folder, the offset before which its batches may be damaged
  /// @return how many
  int flip(int bits, ToLongFunction<String> offsetBound) {
    List<Place> places = places();
    places.removeIf(place -> place.toOffset > offsetBound.applyAsLong(folder(place.segment)));
    int flipped = 0;
    while (flipped < bits && !places.isEmpty()) {
      Place place = places.remove(random.nextInt(places.size()));
      if (place.hasRottenNeighbour()) {
        continue;
      }
      int within = random.nextInt(random.chance(40) ? HEAD_BYTES : place.bytes);
      boolean covered = within >= UNCOVERED_BYTES;
      Span span =
          covered
              ? new Span(place.fromOffset, place.toOffset)
              : Objects.requireNonNull(segments.get(place.segment));
      place.topic.rot(place.partition, span.fromOffset, span.toOffset);
      rot.flip(place.path, place.position + within);
      chronicle.log(() -> "a bit flips at %d of %s".formatted(place.position + within, place));
      flipped++;
    }
    return flipped;
  }

  private List<Place> places() {
    List<Place> places = new ArrayList<>();
    for (String path : rot.files(BitFlipper.SEGMENTS)) {
      Matcher names = BitFlipper.SEGMENTS.matcher(path);
      if (!names.matches()) {
        throw new IllegalStateException(path);
      }
      int partition = Integer.parseInt(names.group(1));
      var batches = new Batches(path, path, 0, rot.bytes(path));
      addPlaces(batches, partition, Long.parseLong(names.group(2)), places);
    }
    rot.slots().byNumber().forEach((number, slot) -> addSmall(number, slot, places));
    places.removeIf(place -> place.toOffset == ends.getOrDefault(folder(place.segment), -1L));
    return places;
  }

  private void addSmall(int number, SummaryFile.Slot slot, List<Place> places) {
    int size = (int) slot.summary().sizeBytes();
    if (slot.isSmall() && size > 0) {
      int position = (number + 1) * Folder.SECTOR_BYTES - SummaryFile.SMALL_BYTES_MAX;
      ByteBuffer bytes = rot.bytes(SummaryFile.SMALL_LOGS).slice(position, size);
      var batches =
          new Batches(LogFiles.segment(slot.log(), 0), SummaryFile.SMALL_LOGS, position, bytes);
      addPlaces(batches, slot.log().partition(), 0, places);
    }
  }

  private static String folder(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }

  /// Adds the batches of a segment that nothing has damaged yet.
  private void addPlaces(Batches batches, int partition, long baseOffset, List<Place> places) {
    String path = batches.segment;
    List<Place> found = new ArrayList<>();
    int position = batches.position;
    long expected = baseOffset;
    for (RecordBatch batch : RecordBatches.in(batches.bytes)) {
      boolean sound = batch.baseOffset() == expected && batch.crcIsValid();
      TopicModel topic = sound ? models.of(folder(path), batch) : null;
      if (topic == null || topic.compacted() || topic.isCorrupt(partition, expected)) {
        ends.merge(folder(path), expected, Math::max);
        return;
      }
      int size = batch.sizeInBytes();
      expected = batch.nextOffset();
      if (newestId(batch) < idBound) {
        found.add(
            new Place(
                path,
                batches.path,
                position,
                size,
                topic,
                partition,
                batch.baseOffset(),
                expected));
      }
      position += size;
    }
    ends.merge(folder(path), expected, Math::max);
    if (!found.isEmpty()) {
      segments.put(path, new Span(baseOffset, expected));
      places.addAll(found);
    }
  }

  private static long newestId(RecordBatch batch) {
    long newest = -1;
    for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
      if (Values.isOurs(record)) {
        newest = Math.max(newest, Values.id(record, "a record"));
      }
    }
    return newest;
  }

  private static @Nullable TopicModel topicOf(History history, RecordBatch batch) {
    for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
      String topic = history.topicOf(record);
      return topic == null ? null : history.topics().of(topic);
    }
    return null;
  }

  /// The offsets of a whole segment, or of a batch.
  private record Span(long fromOffset, long toOffset) {}

  /// The batches of a segment, and the file and position at which they are stored. For a small log,
  /// that is its cell in the file `small-logs`.
  private record Batches(String segment, String path, int position, ByteBuffer bytes) {}

  /// A batch in which a bit may be flipped.
  private record Place(
      String segment,
      String path,
      int position,
      int bytes,
      TopicModel topic,
      int partition,
      long fromOffset,
      long toOffset) {
    /// Only an intact neighbouring batch shows which of two leader epochs is wrong. If the epoch
    /// file is corrupt too, all batches after the two are rejected.
    boolean hasRottenNeighbour() {
      return topic.isCorrupt(partition, toOffset)
          || fromOffset > 0 && topic.isCorrupt(partition, fromOffset - 1);
    }
  }
}
