package barnabas.sql.expression;

import barnabas.sql.format.Format;
import org.jspecify.annotations.Nullable;

/// The settings that stand in for the properties that a CREATE statement omits. A [Source] is
/// stored with its resulting properties, so a later change of a setting does not affect it.
///
/// @param keyFormat for declared columns, and for the new key of a source with the format NONE
/// @param valueFormat for declared columns
/// @param wrapsSingleValue for a single value column, if its format can do without a wrapper
/// @param topicPrefix comes before a query's name in the name of its topic
public record SourceDefaults(
    @Nullable String keyFormat,
    @Nullable String valueFormat,
    boolean wrapsSingleValue,
    String topicPrefix) {
  public static final SourceDefaults NONE = new SourceDefaults(null, null, true, "");

  /// The format of values for a statement without WRAP_SINGLE_VALUE.
  public Format wrapping(Format value, long columnCount) {
    return wrapsSingleValue || columnCount != 1 || !value.hasOptionalWrapper()
        ? value
        : value.unwrapped();
  }
}
