package barnabas.log.journal;

import barnabas.world.Invariant;

/// Decides whether one log's small batches bypass the journal, and so are written once (ADR 35).
/// Owned by the log's loop.
public final class JournalBypass {
  /// The log's bytes that wait for the journal.
  private int journaledBytes;

  /// The bytes that have bypassed the journal since the last flush.
  private int bypassedBytes;

  /// The moving average of those bytes per flush; 0 while the log uses the journal.
  private int flushBytes;

  /// Chooses the path of an append, and counts its bytes.
  public boolean bypasses(int bytes, JournalWriter journal) {
    int bytesMin = journal.bypassBytesMin();
    if (flushBytes <= bytesMin - bytesMin / 4) {
      flushBytes = journaledBytes + bytes >= bytesMin ? journaledBytes + bytes : 0;
      bypassedBytes = 0;
    }
    if (flushBytes > 0) {
      bypassedBytes += bytes;
    } else {
      journaledBytes += bytes;
    }
    return flushBytes > 0;
  }

  /// An append is durable in the journal.
  public void journaled(int bytes) {
    Invariant.ordered(bytes, journaledBytes, "journaled bytes must have been counted", this);
    journaledBytes -= bytes;
  }

  public void flushed() {
    flushBytes += (bypassedBytes - flushBytes) / 4;
    bypassedBytes = 0;
  }
}
