package barnabas.coordinator.state;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What groups may occupy in memory, over all groups of a loop: their members' subscriptions and
/// assignments, and what is stored of them, offsets above all. Owned by that loop.
///
/// The size of one group has its own bound; this one is for many groups, since anybody can make
/// them.
public final class GroupMemory {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMemory.class);

  private final Share members;
  private final Share stored;

  public GroupMemory(long memberBytesMax, long storedBytesMax) {
    members = new Share("members of groups", "joins", memberBytesMax);
    stored = new Share("groups and committed offsets", "new groups and offsets", storedBytesMax);
  }

  /// Whether there is room for so many more bytes of members.
  public boolean hasRoomFor(long more) {
    return members.hasRoom(more);
  }

  /// Counts bytes of members; negative if they are freed.
  public void take(long more) {
    members.bytes += more;
  }

  /// Whether there is room to store so many more bytes. Zero or less always fits.
  public boolean hasRoomToStore(long more) {
    return stored.hasRoom(more);
  }

  /// Whether there is room for offsets of an open transaction. They may exceed the limit by an
  /// eighth, so that groups which exist go on when it is reached.
  public boolean hasRoomForPending(long more) {
    return stored.bytes + more - stored.bytesMax / 8 <= stored.bytesMax || stored.hasRoom(more);
  }

  /// Counts stored bytes; negative if they are freed.
  void store(long more) {
    stored.bytes += more;
  }

  /// One kind of memory. Says in the log when it is full, and again only once it had room.
  private static final class Share {
    private final String what;
    private final String refused;
    private final long bytesMax;
    private long bytes;
    private boolean full;

    Share(String what, String refused, long bytesMax) {
      this.what = what;
      this.refused = refused;
      this.bytesMax = bytesMax;
    }

    boolean hasRoom(long more) {
      if (more <= 0 || bytes + more <= bytesMax) {
        full &= bytes > bytesMax / 10 * 9;
        return true;
      }
      if (!full) {
        full = true;
        LOG.warn(
            "{} take {} of the {} bytes of memory that this loop has for them: {} are refused with"
                + " COORDINATOR_NOT_AVAILABLE until there is room; a larger heap has more",
            what,
            bytes,
            bytesMax,
            refused);
      }
      return false;
    }
  }
}
