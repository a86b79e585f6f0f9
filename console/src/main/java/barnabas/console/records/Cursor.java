package barnabas.console.records;

import barnabas.console.user.ApiError;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The text with which a scan continues: the topic's id, and the position in each partition.
final class Cursor {
  /// The position of a partition that has been offline since the scan began.
  static final long NOT_BEGUN = -1;

  private static final Pattern POSITION = Pattern.compile("(\\d{1,9})_(-1|\\d{1,18})");

  private Cursor() {}

  static String text(Uuid topicId, SortedMap<Integer, Long> positions) {
    var text = new StringBuilder(topicId.toString());
    positions.forEach(
        (partition, position) -> text.append('.').append(partition).append('_').append(position));
    return text.toString();
  }

  static SortedMap<Integer, Long> parse(String text, Uuid topicId) {
    List<String> parts = List.of(text.split("\\.", -1));
    if (!parts.getFirst().equals(topicId.toString())) {
      throw ApiError.invalid(
          "'cursor' is not of this topic, or the topic was deleted and created again.");
    }
    SortedMap<Integer, Long> positions = new TreeMap<>();
    for (String part : parts.subList(1, parts.size())) {
      Matcher position = POSITION.matcher(part);
      if (!position.matches()) {
        throw ApiError.invalid("'cursor' is not one that a page has returned.");
      }
      positions.put(Integer.parseInt(position.group(1)), Long.parseLong(position.group(2)));
    }
    return positions;
  }
}
