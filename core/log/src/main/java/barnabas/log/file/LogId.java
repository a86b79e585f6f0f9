package barnabas.log.file;

import barnabas.wire.Reader;
import barnabas.wire.Uuid;
import barnabas.wire.Writer;
import org.jspecify.annotations.Nullable;

/// Identifies a log by topic id and partition. The topic name is not part of it, so a re-created
/// topic never sees the files of its predecessor.
///
/// @param partition the partition's index in its topic, 0 or more
public record LogId(Uuid topicId, int partition) implements Comparable<LogId> {

  private static final int TOPIC_ID_CHARACTERS = 22;

  /// The name of its folder in the log directory: the topic id in 22 characters, a dot and the
  /// index.
  public String folderName() {
    return topicId + "." + partition;
  }

  /// The lane of tasks that change its files; its complement is that of tasks that only read them.
  public int lane() {
    return hashCode() & 0x3fff_ffff;
  }

  /// Whether a name is exactly the [#folderName] of a log. Other folders may look similar, such as
  /// `kafka-backup-of-monday.1`.
  public static boolean isFolderName(String name) {
    int dot = TOPIC_ID_CHARACTERS;
    return name.length() > dot + 1
        && name.length() <= dot + 10
        && name.charAt(dot) == '.'
        && name.chars().limit(dot).allMatch(LogId::isBase64Url)
        && name.chars().skip(dot + 1).allMatch(c -> c >= '0' && c <= '9')
        && ofFolder(name).folderName().equals(name);
  }

  private static boolean isBase64Url(int c) {
    return c >= 'A' && c <= 'Z'
        || c >= 'a' && c <= 'z'
        || c >= '0' && c <= '9'
        || c == '-'
        || c == '_';
  }

  /// The log whose folder has that name.
  public static LogId ofFolder(String name) {
    return new LogId(
        Uuid.parse(name.substring(0, TOPIC_ID_CHARACTERS)),
        Integer.parseInt(name.substring(TOPIC_ID_CHARACTERS + 1)));
  }

  static LogId read(Reader in) {
    return new LogId(in.uuid(), in.int32());
  }

  void write(Writer out) {
    out.uuid(topicId);
    out.int32(partition);
  }

  // Handwritten, because the first use of a record's generated methods adds about 20 ms to startup.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LogId log
        && partition == log.partition
        && topicId.high() == log.topicId.high()
        && topicId.low() == log.topicId.low();
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(topicId.high() ^ topicId.low()) + partition;
  }

  /// By topic, then by partition.
  @Override
  public int compareTo(LogId other) {
    int byTopic = topicId.compareTo(other.topicId);
    return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
  }

  @Override
  public String toString() {
    return folderName();
  }
}
