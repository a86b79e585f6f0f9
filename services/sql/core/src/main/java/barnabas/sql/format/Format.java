package barnabas.sql.format;

/// A format with its options.
///
/// @param name in upper case, such as `JSON`
/// @param delimiter of DELIMITED
/// @param wrapped whether a single column stands in a JSON object, or alone
public record Format(String name, char delimiter, boolean wrapped) {}
