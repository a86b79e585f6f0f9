package barnabas.wire;

/// Why something was not done.
///
/// @param code what the client is told
/// @param reason in words, for logs and for the error messages of the newer APIs
public record Refusal(ErrorCode code, String reason) {}
