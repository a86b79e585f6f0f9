package barnabas.log;

/// Records that retention has deleted.
///
/// @param fromOffset the first of them
/// @param toOffset the offset behind the last one
/// @param newestMs when the newest of them was written, in milliseconds since 1970
/// @param reason the setting that said so, such as `retention.ms=604800000`
public record LogRemoval(long fromOffset, long toOffset, long newestMs, String reason) {}
