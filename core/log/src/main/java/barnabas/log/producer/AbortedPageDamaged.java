package barnabas.log.producer;

import java.io.IOException;

/// A file of aborted transactions is missing, or is not what was written.
public final class AbortedPageDamaged extends IOException {
  private static final long serialVersionUID = 1L;

  AbortedPageDamaged(String path) {
    super(path + " is damaged or missing; the next start rebuilds it");
  }
}
