package barnabas.schemas.store;

import barnabas.http.HttpError;

/// Ends a request with one of Confluent's error codes.
public final class RegistryRefusal extends HttpError {
  private static final long serialVersionUID = 1;

  private final RegistryError error;

  RegistryRefusal(RegistryError error, String message) {
    super(error.status(), message);
    this.error = error;
  }

  public RegistryError error() {
    return error;
  }
}
