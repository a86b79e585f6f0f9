package barnabas.sql.format;

/// A serialization format with its options.
///
/// @param name in upper case, such as `JSON`
/// @param delimiter used by DELIMITED
/// @param wrapped whether a single column is wrapped in a JSON object
public record Format(String name, char delimiter, boolean wrapped) {}
