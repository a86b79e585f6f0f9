package barnabas.client;

import barnabas.wire.ApiKey;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A request to a broker, to be sent in the highest version that both sides support.
///
/// @param lowest the lowest version with the semantics that the caller needs
/// @param highest the highest such version
/// @param timeoutMs the time limit for the response, including the time to connect
/// @param body builds the request for a version
/// @param answer the response type
/// @param admits whether a response of that many bytes may be buffered; if not, the request fails
/// @param memory gives a buffer of exactly that many bytes for the response, or null to allocate
///   one
record Call<R extends ResponseMessage>(
    ApiKey api,
    int lowest,
    int highest,
    long timeoutMs,
    Body body,
    Class<R> answer,
    IntPredicate admits,
    IntFunction<@Nullable ByteBuffer> memory) {

  /// A request that is the same in all versions of its API.
  static <R extends ResponseMessage> Call<R> of(
      RequestMessage request, Class<R> answer, long timeoutMs) {
    ApiKey api = request.apiKey();
    return new Call<>(
        api,
        api.lowestVersion(),
        api.highestVersion(),
        timeoutMs,
        version -> request,
        answer,
        _ -> true,
        _ -> null);
  }

  /// The same request, limited to `version` and lower.
  Call<R> upTo(int version) {
    return new Call<>(
        api, lowest, Math.min(highest, version), timeoutMs, body, answer, admits, memory);
  }

  /// The same request, limited to `version` and higher.
  Call<R> from(int version) {
    return new Call<>(
        api, Math.max(lowest, version), highest, timeoutMs, body, answer, admits, memory);
  }

  Call<R> admitting(IntPredicate responseBytes) {
    return new Call<>(api, lowest, highest, timeoutMs, body, answer, responseBytes, memory);
  }

  Call<R> receivingInto(IntFunction<@Nullable ByteBuffer> buffers) {
    return new Call<>(api, lowest, highest, timeoutMs, body, answer, admits, buffers);
  }

  /// Builds the request for the negotiated version.
  interface Body {
    /// In a version between lowest and highest.
    RequestMessage at(short version);
  }
}
