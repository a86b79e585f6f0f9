package barnabas.http;

import java.util.Collection;

/// Ends a request with an HTTP status and a message for the user. It has no stack trace. Subclasses
/// add the fields of their API's error body.
public class HttpError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  public HttpError(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public final int status() {
    return status;
  }

  /// Status 405, whose response needs the header `Allow` (RFC 9110, 15.5.6).
  static final class WrongMethod extends HttpError {
    private static final long serialVersionUID = 1;

    private final String allow;

    WrongMethod(Collection<String> methods) {
      super(405, "This path takes only " + String.join(", ", methods) + ".");
      allow = String.join(", ", methods).replace("GET", "GET, HEAD");
    }

    String allow() {
      return allow;
    }
  }
}
