package barnabas.world;

/// The part of a long job that runs in one loop iteration, limited in items and in time. Owned by
/// that loop.
///
/// The time limits code that is not compiled yet. It does not advance within a simulated iteration.
public final class Slice {
  private static final long NANOS_MAX = 2_000_000;

  /// The clock is read once for so many items, and a job with fewer is never divided by time.
  private static final int ITEMS_PER_CHECK = 16;

  private final Loop loop;
  private final int itemsMax;
  private final long beganNanos;
  private int items;

  public Slice(Loop loop, int itemsMax) {
    this.loop = loop;
    this.itemsMax = itemsMax;
    this.beganNanos = loop.nanos();
  }

  /// Counts a further item, or returns false if that must wait for the next slice.
  public boolean admitItem() {
    boolean checks = items > 0 && items % ITEMS_PER_CHECK == 0;
    if (items == itemsMax || (checks && loop.nanos() - beganNanos >= NANOS_MAX)) {
      return false;
    }
    items++;
    return true;
  }
}
