package barnabas.schemas.store;

/// The errors of the REST API, with Confluent's codes.
public enum RegistryError {
  BAD_REQUEST(400),
  UNAUTHENTICATED(40101),
  FORBIDDEN(40301),
  SUBJECT_NOT_FOUND(40401),
  VERSION_NOT_FOUND(40402),
  SCHEMA_NOT_FOUND(40403),
  SUBJECT_SOFT_DELETED(40404),
  SUBJECT_NOT_SOFT_DELETED(40405),
  VERSION_SOFT_DELETED(40406),
  VERSION_NOT_SOFT_DELETED(40407),
  CONFIG_NOT_FOUND(40408),
  MODE_NOT_FOUND(40409),
  INCOMPATIBLE_SCHEMA(40901),
  INVALID_SCHEMA(42201),
  INVALID_VERSION(42202),
  INVALID_COMPATIBILITY_LEVEL(42203),
  INVALID_MODE(42204),
  OPERATION_NOT_PERMITTED(42205),
  REFERENCE_EXISTS(42206),
  INVALID_SUBJECT(42208),
  SCHEMA_TOO_LARGE(42209),
  INVALID_RULE_SET(42210),
  CONTEXT_NOT_EMPTY(42211),
  STORE_ERROR(50001),
  TIMEOUT(50002),
  UNAVAILABLE(503);

  private final int code;

  RegistryError(int code) {
    this.code = code;
  }

  /// The response's `error_code`.
  public int code() {
    return code;
  }

  /// The HTTP status.
  public int status() {
    return code < 1_000 ? code : code / 100;
  }

  public RegistryRefusal refusal(String format, Object... arguments) {
    return new RegistryRefusal(this, format.formatted(arguments));
  }
}
