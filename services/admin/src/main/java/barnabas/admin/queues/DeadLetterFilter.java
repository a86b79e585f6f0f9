package barnabas.admin.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Selects dead letters. All conditions must hold.
///
/// @param key the whole key
/// @param text a part of the value, in any letter case. The field names of Avro and Protobuf count
///   only for a text with a quote
/// @param reason rejected, released or timed out
/// @param ids of single letters; empty for any
/// @param resent whether to include those that were sent again
public record DeadLetterFilter(
    @Nullable String topic,
    @Nullable String key,
    @Nullable String text,
    @Nullable String reason,
    long sinceMs,
    Set<String> ids,
    boolean resent) {
  private static final List<String> REASONS = List.of("rejected", "released", "timed out");
  private static final Pattern JSON_STRING =
      Pattern.compile("(\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\")(:)?");

  /// @throws ToolFailure for an unknown reason
  public DeadLetterFilter {
    reason =
        reason == null ? null : reason.strip().toLowerCase(Locale.ROOT).replaceAll("[-_]", " ");
    if (reason != null && !REASONS.contains(reason)) {
      throw ToolFailure.usage("the reason must be rejected, released or timed-out");
    }
  }

  /// All conditions but those on the key and value.
  boolean matches(DeadLetter letter) {
    return (resent || !letter.resent())
        && letter.timestampMs() >= sinceMs
        && (ids.isEmpty() || ids.contains(letter.id()))
        && (topic == null || topic.equals(letter.topic()))
        && (reason == null || reason.equals(letter.reason()));
  }

  boolean readsContent() {
    return key != null || text != null;
  }

  boolean matches(DeadLetter.Content content) {
    return (key == null
            || Utf8.bytes(key).equals(content.key())
            || Utf8.bytes(key).equals(content.stored().key()))
        && (text == null || valueHas(content, text.toLowerCase(Locale.ROOT)));
  }

  private static boolean valueHas(DeadLetter.Content content, String part) {
    if (!(content.stored().value() instanceof ByteBuffer stored
        && content.value() instanceof ByteBuffer shown)) {
      return false;
    }
    return lowerCase(stored).contains(part)
        || (!shown.equals(stored)
            && (part.contains("\"") ? lowerCase(shown) : withoutNames(lowerCase(shown)))
                .contains(part));
  }

  /// All records of a schema have its field names.
  private static String withoutNames(String json) {
    return JSON_STRING.matcher(json).replaceAll(found -> found.group(2) == null ? "$1" : "");
  }

  private static String lowerCase(ByteBuffer bytes) {
    return UTF_8.decode(bytes.duplicate()).toString().toLowerCase(Locale.ROOT);
  }
}
