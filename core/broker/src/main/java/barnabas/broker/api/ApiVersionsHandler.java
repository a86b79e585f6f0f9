package barnabas.broker.api;

import barnabas.broker.api.common.Handler;
import barnabas.broker.api.telemetry.ClientSoftware;
import barnabas.broker.api.telemetry.TelemetryApis;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.ApiVersionsResponse.FinalizedFeatureKey;
import barnabas.wire.ApiVersionsResponse.SupportedFeatureKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// ApiVersions, key 18, versions 0 to 5: lists the supported APIs.
///
/// - 1 adds the throttle time.
/// - 3 is flexible, and adds the client's name and version and the features (KIP-511, KIP-584).
/// - 4 lets features have a lowest version of 0 (KIP-1022).
/// - 5 adds the cluster id and node id that the client expects, either both or neither (KIP-1242).
///
/// A version that is too new is answered in version 0 with UNSUPPORTED_VERSION, and the connection
/// stays open for another try.
///
/// @param served the keys of the table, which is still being filled
record ApiVersionsHandler(
    Configs configs, Supplier<ClusterImage> image, LongSupplier imageIndex, Set<ApiKey> served)
    implements Handler {
  private static final short SOFTWARE_NAME_SINCE = 3;
  private static final short LOWEST_OF_ZERO_SINCE = 4;
  private static final String OWN_SOFTWARE_NAME = "barnabas";
  private static final short OWN_KEYS_FROM = 1700;

  @Override
  public void handle(RequestContext context) {
    ApiVersionsRequest request = ApiVersionsRequest.read(context.body(), context.version());
    if (context.version() >= SOFTWARE_NAME_SINCE) {
      context.noteSoftware(request.clientSoftwareName(), request.clientSoftwareVersion());
    }
    ErrorCode error = check(request, context.version());
    if (error != ErrorCode.NONE) {
      context.answer(ApiVersionsResponse.DEFAULT.withErrorCode(error.code()));
      return;
    }
    boolean telemetry = image.get().hasMetricsSubscriptions();
    if (telemetry && context.version() >= SOFTWARE_NAME_SINCE) {
      context
          .session()
          .attachments()
          .attach(
              new ClientSoftware(request.clientSoftwareName(), request.clientSoftwareVersion()));
    }
    context.answer(
        ApiVersionsResponse.DEFAULT
            .withApiKeys(advertisedTo(request.clientSoftwareName(), telemetry))
            .withSupportedFeatures(supported(context.version()))
            .withFinalizedFeaturesEpoch(imageIndex.getAsLong())
            .withFinalizedFeatures(
                Features.finalized(image.get()).entrySet().stream()
                    .map(each -> finalized(each.getKey(), each.getValue()))
                    .toList()));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ApiVersionsResponse.DEFAULT.withErrorCode(error.code());
  }

  /// Barnabas's own APIs are advertised only to its own client. Some proxies close the connection
  /// when they see a key that Kafka does not have.
  ///
  /// @param telemetry whether there is a subscription; without one, clients need not ask for it
  private List<ApiVersionsResponse.ApiVersion> advertisedTo(
      String softwareName, boolean telemetry) {
    return served.stream()
        .filter(key -> telemetry || !TelemetryApis.covers(key))
        .filter(key -> key.id() < OWN_KEYS_FROM || softwareName.equals(OWN_SOFTWARE_NAME))
        .map(ApiVersionsHandler::range)
        .toList();
  }

  private List<SupportedFeatureKey> supported(short version) {
    return Features.supported(configs).stream()
        .filter(feature -> feature.lowest() > 0 || version >= LOWEST_OF_ZERO_SINCE)
        .map(
            feature -> new SupportedFeatureKey(feature.name(), feature.lowest(), feature.highest()))
        .toList();
  }

  private static FinalizedFeatureKey finalized(String name, short level) {
    return new FinalizedFeatureKey(name, level, level);
  }

  /// Answers a version that is not served.
  void refuseVersion(RequestContext context) {
    context.answer(
        ApiVersionsResponse.DEFAULT
            .withErrorCode(ErrorCode.UNSUPPORTED_VERSION.code())
            .withApiKeys(List.of(range(ApiKey.API_VERSIONS))),
        (short) 0);
  }

  private ErrorCode check(ApiVersionsRequest request, short version) {
    if (version >= SOFTWARE_NAME_SINCE
        && !(isSoftwareName(request.clientSoftwareName())
            && isSoftwareName(request.clientSoftwareVersion()))) {
      return ErrorCode.INVALID_REQUEST;
    }
    String clusterId = request.clusterId();
    boolean namesNode = request.nodeId() != ApiVersionsRequest.DEFAULT.nodeId();
    if (clusterId == null) {
      return namesNode ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
    }
    if (!namesNode) {
      return ErrorCode.INVALID_REQUEST;
    }
    return clusterId.equals(image.get().clusterId()) && request.nodeId() == configs.nodeId()
        ? ErrorCode.NONE
        : ErrorCode.REBOOTSTRAP_REQUIRED;
  }

  /// `[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?`, as KIP-511 has it.
  private static boolean isSoftwareName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean alphanumeric =
          (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
      boolean inside = i > 0 && i < name.length() - 1;
      if (!alphanumeric && !(inside && (c == '-' || c == '.'))) {
        return false;
      }
    }
    return !name.isEmpty();
  }

  private static ApiVersionsResponse.ApiVersion range(ApiKey key) {
    return new ApiVersionsResponse.ApiVersion(
        key.id(), key.lowestAdvertised(), key.highestVersion());
  }
}
