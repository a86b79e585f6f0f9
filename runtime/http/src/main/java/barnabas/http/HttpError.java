package barnabas.http;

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
}
