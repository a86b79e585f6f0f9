package barnabas.log.producer;

import java.io.IOException;

/// Thrown when a file of the aborted transaction index is missing or corrupt.
public final class AbortedPageDamaged extends IOException {
  private static final long serialVersionUID = 1L;

  AbortedPageDamaged(String path) {
    super(path + " is damaged or missing; it will be rebuilt at the next restart");
  }
}
