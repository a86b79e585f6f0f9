package barnabas.replica.model;

import org.jspecify.annotations.Nullable;

/// A leader's figures about a tiered partition.
///
/// @param endOffset the first offset that is not uploaded
/// @param pendingBytes an estimate of the size of the records from there on
/// @param overdueMs for how long an upload or another change has been due without progress
/// @param problem why the last change or deletion failed; null if it did not
/// @param damage the last range that could not be read, with its offsets and its object
/// @param readFailure why a consumer's downloads or lookups keep failing otherwise; null if none do
public record TierStatus(
    long remoteBytes,
    long endOffset,
    long pendingBytes,
    long overdueMs,
    @Nullable String problem,
    @Nullable String damage,
    @Nullable String readFailure) {}
