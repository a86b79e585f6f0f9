package barnabas.host.connect;

import barnabas.connect.AuditSubject;
import java.net.http.HttpHeaders;

/// Builds the `action` field of the audit event for a modifying Connect REST request. Owned by the
/// request's thread.
final class RestAction {
  private String description;

  RestAction(String method, String rawPath) {
    this.description = AuditSubject.cut(method + " " + rawPath);
  }

  /// Adds the connector that the worker's response names.
  void answeredWith(HttpHeaders headers) {
    headers
        .firstValue(AuditSubject.HEADER)
        .ifPresent(subject -> description += ", " + AuditSubject.decode(subject));
  }

  /// The outcome comes first, as in the events of Kafka's APIs.
  ///
  /// @param status of the response; negative if none was sent
  String withOutcome(int status) {
    boolean unknown = status < 0 || status == 502;
    return (unknown ? "unknown" : status < 300 ? "done" : "HTTP " + status) + ": " + description;
  }
}
