package barnabas.client;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The ids that a topic had before imports and restores, which dead letters and their notes name.
/// The config `import.former.ids` lists them as `ID:END,END ID:END,END`, the newest first.
///
/// @param ends for each id, the offsets up to which the partitions have that topic's records
/// @param epochs for each id that a restore has replaced, the partitions' last leader epochs plus 1
public record FormerIds(Map<String, List<Long>> ends, Map<String, List<Long>> epochs) {
  private static final Pattern ENTRY = Pattern.compile("([\\w-]+):(\\d{1,18}(?:,\\d{1,18})*+)");

  private static final String STABLE = "-stable";
  private static final String EPOCHS = "-epochs";

  /// Below the limit of a config's value.
  private static final int CHARS_MAX = 32_000;

  /// A standby's promotion leaves more than this many offsets unused, up to a multiple of it. It is
  /// more records than a partition of the primary can have accepted after the last point.
  public static final long UNUSED_OFFSETS_MIN = 1_000_000_000;

  /// Ignores malformed entries.
  public static FormerIds parse(String config) {
    Map<String, List<Long>> ends = new LinkedHashMap<>();
    Map<String, List<Long>> epochs = new LinkedHashMap<>();
    for (Matcher entry = ENTRY.matcher(config); entry.find(); ) {
      String name = entry.group(1);
      List<Long> numbers = Stream.of(entry.group(2).split(",", -1)).map(Long::valueOf).toList();
      if (name.endsWith(EPOCHS)) {
        epochs.put(name.substring(0, name.length() - EPOCHS.length()), numbers);
      } else {
        ends.put(name, numbers);
      }
    }
    return new FormerIds(ends, epochs);
  }

  /// False for the further entry of an id among the [#ends].
  public static boolean isId(String entry) {
    return !entry.endsWith(STABLE);
  }

  /// Adds the leader epochs of a topic's last batches, which its copy does not keep.
  ///
  /// @param lastEpochs -1 if unknown
  public FormerIds withLastEpochs(String id, List<Integer> lastEpochs) {
    Map<String, List<Long>> all = new LinkedHashMap<>();
    all.put(id, lastEpochs.stream().map(epoch -> epoch + 1L).toList());
    epochs.forEach(all::putIfAbsent);
    return new FormerIds(ends, all);
  }

  /// The config for a copy of this topic, in which an entry that doesn't fit covers no record.
  ///
  /// @param id this topic's
  /// @param stableEnds up to where the copy has the same committed records. SQL's queries find them
  ///   in a further entry, `ID-stable`
  public String configOfCopy(String id, List<Long> copiedEnds, List<Long> stableEnds) {
    Map<String, List<Long>> all = new LinkedHashMap<>(Map.of(id, copiedEnds));
    ends.forEach((former, offsets) -> all.putIfAbsent(former, lowest(offsets, copiedEnds)));
    for (String former : List.copyOf(all.keySet())) {
      List<Long> offsets = requireNonNull(all.get(former));
      if (!lowest(offsets, stableEnds).equals(offsets)) {
        all.merge(
            former.endsWith(STABLE) ? former : former + STABLE,
            lowest(offsets, stableEnds),
            FormerIds::lowest);
      }
    }
    epochs.forEach((former, numbers) -> all.put(former + EPOCHS, numbers));
    var config = new StringJoiner(" ");
    all.forEach(
        (former, offsets) -> {
          String entry =
              offsets.stream()
                  .map(String::valueOf)
                  .collect(Collectors.joining(",", former + ":", ""));
          if (config.length() + entry.length() < CHARS_MAX) {
            config.add(entry);
          } else if (config.length() < CHARS_MAX || former.endsWith(STABLE)) {
            config.add(former + ":0");
          }
        });
    return config.toString();
  }

  private static List<Long> lowest(List<Long> one, List<Long> other) {
    return IntStream.range(0, Math.min(one.size(), other.size()))
        .mapToObj(i -> Math.min(one.get(i), other.get(i)))
        .toList();
  }

  /// Whether the record at an offset was copied from the topic with that id.
  public boolean includes(String id, int partition, long offset) {
    return offset < numberOf(ends, id, partition);
  }

  /// Up to where a partition has the committed records of the topic with that id; empty if it is no
  /// copy of that topic.
  public OptionalLong stableEnd(String id, int partition) {
    return Stream.of(id, id + STABLE)
        .filter(ends::containsKey)
        .mapToLong(each -> numberOf(ends, each, partition))
        .min();
  }

  /// The end of the records that a partition has from other topics; 0 if it is no copy. Its log
  /// does not know which tombstones compaction had removed before that.
  public long copiedEnd(int partition) {
    return ends.keySet().stream().mapToLong(id -> numberOf(ends, id, partition)).max().orElse(0);
  }

  /// Whether offsets without records are those that promotions have left unused, and so no loss.
  /// Compaction is unlikely to remove exactly the range from a copy's end to such a round number.
  ///
  /// @param until the offset after them
  public boolean areUnused(int partition, long from, long until) {
    return until % UNUSED_OFFSETS_MIN == 0
        && ends.keySet().stream()
            .mapToLong(id -> numberOf(ends, id, partition))
            .filter(end -> end < until)
            .max()
            .stream()
            .anyMatch(
                end ->
                    until - end > UNUSED_OFFSETS_MIN
                        && (end <= from || areUnused(partition, from, end)));
  }

  /// The leader epoch of a partition's last batch in the backup of the topic with that id; -1 if
  /// unknown. A reader whose last record has this epoch has read the same records as the backup.
  public long lastEpoch(String id, int partition) {
    return numberOf(epochs, id, partition) - 1;
  }

  private static long numberOf(Map<String, List<Long>> entries, String id, int partition) {
    List<Long> numbers = entries.getOrDefault(id, List.of());
    return partition < numbers.size() ? numbers.get(partition) : 0;
  }
}
