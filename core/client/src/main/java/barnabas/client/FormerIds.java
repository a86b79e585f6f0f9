package barnabas.client;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The ids that a topic had before imports and restores, which dead letters and their notes name.
/// The config `import.former.ids` lists them as `ID:END,END ID:END,END`, the newest first.
///
/// @param ends for each id, the offsets up to which the partitions have that topic's records
public record FormerIds(Map<String, List<Long>> ends) {
  private static final Pattern ENTRY = Pattern.compile("([\\w-]+):(\\d{1,18}(?:,\\d{1,18})*+)");

  private static final String STABLE = "-stable";

  /// Below the limit of a config's value.
  private static final int CHARS_MAX = 32_000;

  /// Ignores malformed entries.
  public static FormerIds parse(String config) {
    Map<String, List<Long>> ends = new LinkedHashMap<>();
    ENTRY
        .matcher(config)
        .results()
        .forEach(
            entry ->
                ends.put(
                    entry.group(1),
                    Stream.of(entry.group(2).split(",", -1)).map(Long::valueOf).toList()));
    return new FormerIds(ends);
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
    return offset < endOf(id, partition);
  }

  /// Up to where a partition has the committed records of the topic with that id; empty if it is no
  /// copy of that topic.
  public OptionalLong stableEnd(String id, int partition) {
    return Stream.of(id, id + STABLE)
        .filter(ends::containsKey)
        .mapToLong(each -> endOf(each, partition))
        .min();
  }

  private long endOf(String id, int partition) {
    List<Long> offsets = ends.getOrDefault(id, List.of());
    return partition < offsets.size() ? offsets.get(partition) : 0;
  }
}
