package barnabas.replica;

import barnabas.link.Link;

/// Notices a link on which nothing comes any more. Owned by the link's loop.
final class Silence {
  /// After so many ticks without a sign of life, the other broker counts as unreachable.
  static final int TICKS_MAX = 3;

  private int ticks;

  /// Counts a tick, and closes the link if it has been silent for too long.
  void tick(Link link) {
    ticks = link.isOpen() && link.silentMs() > Replicator.TICK_MS ? ticks + 1 : 0;
    if (ticks >= TICKS_MAX) {
      link.close("silent for " + link.silentMs() + " ms");
    }
  }

  int ticks() {
    return ticks;
  }
}
