package barnabas.world;

/// Measures a device from the requests that pass, and so sends none of its own (ADR 35). Owned by
/// the device's adapter, which reports each request and publishes the [Device].
///
/// Requests are summed over a *period*. Periods in which the journal's writes waited in a queue
/// show the bandwidth, and the others a lower bound.
public final class DeviceModel {
  /// Five times the burst that a cloud volume allows after a pause.
  private static final long PERIOD_NANOS = 100_000_000;

  /// With fewer requests, a period lasts longer: chance would decide which of them it includes.
  private static final int PERIOD_REQUESTS_MIN = 16;

  private static final long SLOW_PERIOD_NANOS = 1_000_000_000;

  /// The rate of a device that is idle for longer says nothing about its bandwidth.
  private static final double QUEUED_BUSY_SHARE = 0.95;

  /// A shorter queue says nothing about the bandwidth.
  private static final long QUEUED_BYTES_MIN = 64 << 10;

  /// After its first synced writes, a device counts as faster only if faster writes are frequent.
  private static final int FIRST_WRITES = 32;

  private static final int OUTLIERS_ONE_IN = 16;
  private static final int OUTLIERS_MAX = 4;

  /// A device counts as slower if so many small synced writes were, each with the device to itself.
  private static final int LONE_WRITES = 256;

  private Device device = Device.UNKNOWN;
  private Period period;
  private int inFlight;
  private long busySinceNanos;

  private long latencyNanos;
  private long syncedWrites;
  private int fasterScore;
  private int loneWrites;
  private long loneNanosMin;

  private double bytesPerSecond;

  private boolean wasQueued;

  public DeviceModel(long nowNanos) {
    this.period = new Period(nowNanos);
  }

  /// The kinds of requests.
  public enum Kind {
    /// A write to a [durable][Folder#openDurable] file, such as the journal.
    SYNCED_WRITE,
    /// Any other write or sync.
    WRITE,
    READ
  }

  /// The newest estimates.
  public Device device() {
    return device;
  }

  /// Reports that a request is in flight from now on.
  public void began(long nowNanos) {
    if (inFlight++ == 0) {
      busySinceNanos = nowNanos;
    }
  }

  /// Reports the end of a request.
  public void ended(Kind kind, long bytes, long beganNanos, long nowNanos) {
    Invariant.ordered(1, inFlight--, "a request must have begun", kind);
    boolean lone = inFlight == 0 && busySinceNanos == beganNanos;
    period.busyNanos += nowNanos - busySinceNanos;
    busySinceNanos = nowNanos;
    period.bytes += bytes;

    if (kind == Kind.SYNCED_WRITE) {
      period.syncedWrites++;

      period.syncedWriteNanos += nowNanos - beganNanos;
      lowerLatency(nowNanos - beganNanos);
      if (lone && bytes <= 2 * Folder.SECTOR_BYTES) {
        raiseLatency(nowNanos - beganNanos);
      }
    }
    long nanos = nowNanos - period.beganNanos;
    boolean ends =
        nanos >= (++period.requests < PERIOD_REQUESTS_MIN ? SLOW_PERIOD_NANOS : PERIOD_NANOS);
    if (ends) {
      endPeriod(nanos);
      period = new Period(nowNanos);
    }
    if (ends || latencyNanos != device.latencyNanos()) {
      device = new Device(latencyNanos, (long) bytesPerSecond);
    }
  }

  private void lowerLatency(long nanos) {
    fasterScore =
        nanos < latencyNanos ? fasterScore + OUTLIERS_ONE_IN : Math.max(0, fasterScore - 1);
    if (++syncedWrites <= FIRST_WRITES || fasterScore > OUTLIERS_MAX * OUTLIERS_ONE_IN) {
      latencyNanos = latencyNanos == 0 ? nanos : Math.min(latencyNanos, nanos);
      fasterScore = 0;
    }
  }

  private void raiseLatency(long nanos) {
    loneNanosMin = loneWrites == 0 ? nanos : Math.min(loneNanosMin, nanos);
    if (++loneWrites == LONE_WRITES) {
      loneWrites = 0;
      latencyNanos = Math.max(latencyNanos, loneNanosMin);
    }
  }

  private void endPeriod(long nanos) {
    boolean queued = period.hadQueue(nanos, latencyNanos);
    double rate = period.bytes * 1e9 / nanos;
    // The first period with a queue includes the burst that a cloud volume allows.
    if ((queued && wasQueued) || rate > bytesPerSecond) {
      bytesPerSecond += (rate - bytesPerSecond) / 2;
    }
    wasQueued = queued;
  }

  /// The sums of the requests that have ended since `beganNanos`.
  private static final class Period {
    final long beganNanos;

    /// The time with at least one request in flight.
    long busyNanos;

    long bytes;

    int requests;

    int syncedWrites;

    long syncedWriteNanos;

    Period(long beganNanos) {
      this.beganNanos = beganNanos;
    }

    boolean hadQueue(long nanos, long latencyNanos) {
      double writeNanos = (double) syncedWriteNanos / Math.max(1, syncedWrites);
      return busyNanos >= QUEUED_BUSY_SHARE * nanos
          && writeNanos >= 2.0 * latencyNanos
          && bytes * writeNanos / nanos >= QUEUED_BYTES_MIN;
    }
  }
}
