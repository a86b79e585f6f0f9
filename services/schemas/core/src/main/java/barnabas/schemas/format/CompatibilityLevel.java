package barnabas.schemas.format;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The directions and the earlier versions of a compatibility check.
public enum CompatibilityLevel {
  NONE(false, false, false),
  BACKWARD(true, false, false),
  BACKWARD_TRANSITIVE(true, false, true),
  FORWARD(false, true, false),
  FORWARD_TRANSITIVE(false, true, true),
  FULL(true, true, false),
  FULL_TRANSITIVE(true, true, true);

  /// Whether the new schema must read the data of the old.
  private final boolean backward;

  /// Whether the old schema must read the data of the new.
  private final boolean forward;

  /// Whether that holds for all earlier versions, and not only for the latest.
  public final boolean transitive;

  CompatibilityLevel(boolean backward, boolean forward, boolean transitive) {
    this.backward = backward;
    this.forward = forward;
    this.transitive = transitive;
  }

  /// The level with a name in upper or lower case.
  public static Optional<CompatibilityLevel> named(String name) {
    return Stream.of(values())
        .filter(each -> each.name().equalsIgnoreCase(name.strip()))
        .findFirst();
  }

  /// A sentence for each conflict of a new schema with an earlier version of the same type.
  public List<String> conflicts(
      ParsedSchema schema, ParsedSchema old, int version, CompatibilityPolicy policy) {
    String name = "version " + version;
    return Stream.concat(
            backward
                ? describe(schema.problemsReading(old, policy), "the new schema", name)
                : Stream.of(),
            forward
                ? describe(old.problemsReading(schema, policy), name, "the new schema")
                : Stream.<String>of())
        .toList();
  }

  private static Stream<String> describe(List<Incompatibility> all, String reader, String writer) {
    return all.stream()
        .map(
            each ->
                "Field '%s': %s (rule %s; the reader is %s, the writer is %s)."
                    .formatted(
                        each.field(),
                        each.description().replaceFirst("\\.$", ""),
                        each.rule(),
                        reader,
                        writer));
  }
}
