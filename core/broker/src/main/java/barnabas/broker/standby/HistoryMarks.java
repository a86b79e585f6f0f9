package barnabas.broker.standby;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.wire.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The marks in a cluster's metadata, which tell whether it still has all that it had at an earlier
/// point (docs/format/standby.md). Immutable.
///
/// A stored mark proves that the metadata has reached its index while those broker processes were
/// registered. A cluster that starts from a copy of the disks has other processes, so it can't
/// raise the marks that it has inherited.
///
/// @param elements of the config `backup.marks`, which also has the random marks of release 0.5
public record HistoryMarks(List<String> elements) {

  /// With the 512 elements of release 0.5, they fit into a config's value.
  static final int IDS_MAX = 256;

  /// Whether the metadata has the history of a mark. The ordinal is the protocol's code.
  public enum Result {
    UNKNOWN,
    EQUAL,
    DIFFERENT
  }

  public static HistoryMarks of(ClusterImage image) {
    return new HistoryMarks(
        ConfigRange.elements(
            image.configs(ConfigResource.ALL_BROKERS).getOrDefault(Configs.BACKUP_MARKS, "")));
  }

  public Result check(String text) {
    if (text.isEmpty()) {
      return Result.UNKNOWN;
    }
    if (!(Mark.parse(text) instanceof Mark mark)) {
      return elements.stream().anyMatch(pair -> List.of(pair.split(":", -1)).contains(text))
          ? Result.EQUAL
          : Result.DIFFERENT;
    }
    if (covers(mark)) {
      return Result.EQUAL;
    }
    List<Mark> kept = highest();
    boolean mayBeDropped =
        kept.size() >= IDS_MAX
            && mark.index <= kept.getLast().index
            && kept.stream().noneMatch(each -> each.id == mark.id);
    return mayBeDropped ? Result.UNKNOWN : Result.DIFFERENT;
  }

  public boolean covers(Mark mark) {
    return marks().stream().anyMatch(each -> each.id == mark.id && each.index >= mark.index);
  }

  /// The elements that a higher mark of their id replaces, and the oldest beyond the limit.
  public List<String> obsolete() {
    List<Mark> obsolete = marks();
    obsolete.removeAll(highest().stream().limit(IDS_MAX).toList());
    return obsolete.stream().map(Mark::text).toList();
  }

  /// The highest mark of each id, the newest first.
  private List<Mark> highest() {
    Map<Long, Mark> byId = new HashMap<>();
    marks().forEach(each -> byId.merge(each.id, each, (a, b) -> a.index >= b.index ? a : b));
    return byId.values().stream()
        .sorted(Comparator.comparingLong(Mark::index).thenComparingLong(Mark::id).reversed())
        .toList();
  }

  private List<Mark> marks() {
    List<Mark> marks = new ArrayList<>();
    for (String element : elements) {
      if (Mark.parse(element) instanceof Mark mark) {
        marks.add(mark);
      }
    }
    return marks;
  }

  /// A place in the history of the metadata.
  ///
  /// @param id a hash of the incarnation ids of all registered brokers
  public record Mark(long id, long index) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})@(0|[1-9][0-9]{0,17})");

    public static Mark of(ClusterImage image, long index) {
      var incarnations = new Writer();
      image.brokers().values().forEach(each -> incarnations.uuid(each.incarnationId()));
      return new Mark(PointSettings.hashOf(incarnations.toBuffer()), index);
    }

    static @Nullable Mark parse(String text) {
      Matcher parts = TEXT.matcher(text);
      return parts.matches()
          ? new Mark(HexFormat.fromHexDigitsToLong(parts.group(1)), Long.parseLong(parts.group(2)))
          : null;
    }

    public String text() {
      return HexFormat.of().toHexDigits(id) + "@" + index;
    }
  }
}
