package barnabas.sql.flink;

import barnabas.sql.type.Packed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Lists the files of a replicated checkpoint, and where its topic has them (docs/format/sql.md).
///
/// @param checkpoint the name of its folder, `chk-N`
/// @param sentBytes the size of all files that were ever sent to the topic
record CheckpointManifest(String checkpoint, long sentBytes, List<Entry> files) {
  static final CheckpointManifest NONE = new CheckpointManifest("", 0, List.of());

  private static final int VERSION = 1;

  /// The topic may hold this much beyond twice the size of the checkpoint.
  private static final long SLACK_BYTES = 64L << 20;

  /// One file.
  ///
  /// @param name relative to the query's folder
  /// @param offset of its first chunk
  /// @param position the value of `sentBytes` before it was sent
  record Entry(String name, long offset, long bytes, long position) {}

  static CheckpointManifest of(byte[] packed) throws IOException {
    @Nullable Object[] values = Packed.values(packed);
    if (!Integer.valueOf(VERSION).equals(values[0])) {
      throw new IOException("its replicated checkpoint has the unknown version " + values[0]);
    }
    List<Entry> files = new ArrayList<>();
    for (Object file : Packed.at(values, 3, List.class)) {
      List<?> fields = (List<?>) file;
      String name = (String) fields.get(0);
      if (!CheckpointFolder.isFileName(name)) {
        throw new IOException("its replicated checkpoint has an invalid file name");
      }
      files.add(new Entry(name, (Long) fields.get(1), (Long) fields.get(2), (Long) fields.get(3)));
    }
    return new CheckpointManifest(
        Packed.at(values, 1, String.class), Packed.at(values, 2, Long.class), files);
  }

  byte[] bytes() {
    return Packed.of(
        VERSION,
        checkpoint,
        sentBytes,
        files.stream().map(it -> List.of(it.name, it.offset, it.bytes, it.position)).toList());
  }

  /// The first offset that the topic must keep.
  long firstOffset() {
    return files.stream().mapToLong(Entry::offset).min().orElse(0);
  }

  /// The files that the next checkpoint need not send again. A topic is truncated only from its
  /// start, so the oldest files are sent again when they hold back too much. They take about as
  /// long as the checkpoint's new files.
  ///
  /// @param next the size of each file of the next checkpoint
  List<Entry> reusable(Map<String, Long> next) {
    Map<String, Long> fresh = new HashMap<>(next);
    List<Entry> kept = new ArrayList<>();
    for (Entry file : files) {
      if (fresh.remove(file.name, file.bytes)) {
        kept.add(file);
      }
    }
    kept.sort(Comparator.comparingLong(Entry::position));
    long positionMin = sentBytes - 2 * sum(next) - SLACK_BYTES;
    long budgetBytes = sum(fresh);
    while (budgetBytes >= 0 && !kept.isEmpty() && kept.getFirst().position < positionMin) {
      budgetBytes -= kept.removeFirst().bytes;
    }
    return kept;
  }

  private static long sum(Map<String, Long> sizes) {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }
}
