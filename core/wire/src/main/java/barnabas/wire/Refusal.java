package barnabas.wire;

/// The rejection of an operation: an error code and a message.
///
/// @param code the error code for the client
/// @param reason the message, for logs and for APIs that have an error message field
public record Refusal(ErrorCode code, String reason) {}
