package barnabas.metadata.config;

import barnabas.metadata.acl.Resource;

/// A kind of coordinator that clients locate with FindCoordinator.
public enum CoordinatorKind {
  GROUP(0),
  TRANSACTION(1);

  private final byte keyType;

  CoordinatorKind(int keyType) {
    this.keyType = (byte) keyType;
  }

  /// The key type in a FindCoordinator request.
  public byte keyType() {
    return keyType;
  }

  /// The resource on which a client needs permissions to use this key.
  public Resource resource(String key) {
    return switch (this) {
      case GROUP -> Resource.group(key);
      case TRANSACTION -> Resource.transactionalId(key);
    };
  }
}
