package barnabas.host.connect;

import barnabas.metadata.acl.Operation;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Determines the permission that a request to Connect's REST API requires.
final class RestRules {
  private static final String NAME = "/connectors/(?!\\.\\.?/)[^/;]+";

  /// Requests between workers. Connect itself checks their signature (KIP-507).
  private static final Pattern OF_WORKERS =
      Pattern.compile("POST " + NAME + "/tasks|PUT " + NAME + "/fence");

  private RestRules() {}

  /// The operation on the cluster; null if the request needs no authentication.
  ///
  /// @param path as it was sent
  /// @param signed whether it has the header with a worker's signature
  static @Nullable Operation need(String method, String path, boolean signed) {
    String request = method + " " + path;
    if ((signed && OF_WORKERS.matcher(request).matches()) || request.equals("GET /health")) {
      return null;
    }
    boolean reads = method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    return reads ? Operation.DESCRIBE_CONFIGS : Operation.ALTER_CONFIGS;
  }
}
