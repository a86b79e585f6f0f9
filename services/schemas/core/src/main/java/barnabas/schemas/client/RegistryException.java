package barnabas.schemas.client;

import org.jspecify.annotations.Nullable;

/// The registry has refused a request, or could not be reached.
public final class RegistryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;
  private final int errorCode;

  public RegistryException(int status, int errorCode, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.status = status;
    this.errorCode = errorCode;
  }

  /// The HTTP status; 0 if there was no response.
  public int status() {
    return status;
  }

  /// The response's `error_code`, such as 40401; 0 if it has none.
  public int errorCode() {
    return errorCode;
  }

  /// Whether a schema or a subject is at fault, and neither the registry nor the credentials.
  public boolean concernsSchema() {
    return errorCode != 0 && (status == 404 || status == 409 || status == 422);
  }

  /// Whether the same request may succeed later.
  public boolean isRetriable() {
    return status == 0 || status == 408 || status == 429 || status >= 500;
  }
}
