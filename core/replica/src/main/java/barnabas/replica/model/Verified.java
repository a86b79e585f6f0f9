package barnabas.replica.model;

import barnabas.wire.Refusal;
import org.jspecify.annotations.Nullable;

/// A transaction coordinator's response to a [Verifier].
///
/// @param refusal null if the partition belongs to the producer's open transaction
/// @param at an offset of the coordinator's log at which that was so
public record Verified(@Nullable Refusal refusal, long at) {}
