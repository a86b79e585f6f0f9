package barnabas.client;

import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseHeader;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;

/// The API versions and features that a broker supports. Immutable.
final class ServedVersions {

  static final int NONE = -1;

  /// The first question of every client.
  static final ApiVersionsRequest REQUEST =
      ApiVersionsRequest.DEFAULT
          .withClientSoftwareName("barnabas")
          .withClientSoftwareVersion("0.6.0");

  /// No broker needs more for its answer.
  static final int ANSWER_BYTES_MAX = 1 << 20;

  private final ApiVersionsResponse apiVersions;
  private final Map<ApiKey, ApiVersionsResponse.ApiVersion> byApi = new EnumMap<>(ApiKey.class);

  ServedVersions(ApiVersionsResponse reported) {
    this.apiVersions = reported;
    for (ApiVersionsResponse.ApiVersion served : reported.apiKeys()) {
      ApiKey api = ApiKey.of(served.apiKey());
      if (api != null) {
        byApi.put(api, served);
      }
    }
  }

  /// Parses a response. A broker that does not support the request's version responds in version 0
  /// (KIP-511).
  static ServedVersions read(ByteBuffer frame, short asked) {
    Reader in = new Reader(frame);
    ResponseHeader.read(in, (short) 0);
    boolean tooNew = frame.getShort(Integer.BYTES) == ErrorCode.UNSUPPORTED_VERSION.code();
    return new ServedVersions(ApiVersionsResponse.read(in, tooNew ? 0 : asked));
  }

  ApiVersionsResponse apiVersions() {
    return apiVersions;
  }

  /// The version in which to ask again, if `asked` was too new.
  short below(short asked) {
    ApiVersionsResponse.ApiVersion served = byApi.get(ApiKey.API_VERSIONS);
    return (short) Math.clamp(served == null ? 0 : served.maxVersion(), 0, asked - 1);
  }

  boolean predates(ApiKey api, int version) {
    ApiVersionsResponse.ApiVersion served = byApi.get(api);
    return served != null && served.maxVersion() < version;
  }

  /// The highest version of a call that both sides know, or [#NONE].
  int of(Call<?> call) {
    ApiVersionsResponse.ApiVersion served = byApi.get(call.api());
    if (served == null) {
      return NONE;
    }
    int version = Math.min(call.highest(), served.maxVersion());
    return version < Math.max(call.lowest(), served.minVersion()) ? NONE : version;
  }
}
