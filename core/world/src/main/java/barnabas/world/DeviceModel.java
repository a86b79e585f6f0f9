package barnabas.world;

/// Measures a device from the requests that pass, and so sends none of its own (ADR 35). Owned by
/// the device's adapter, which reports each request and publishes the [Device].
///
/// Requests are summed over a *period*. Periods in which the journal's writes waited in a queue
/// show the bandwidth, of which the journal turns half into stored records. Busy logs then commit
/// their segments instead. If that stores fewer records, the commits are too small for this device,
/// whether it lacks operations, has a long latency or has a slow file system. The least size of a
/// commit is then raised, and slowly lowered again.
public final class DeviceModel {
  /// Five times the burst that a cloud volume allows after a pause.
  private static final long PERIOD_NANOS = 100_000_000;

  /// With fewer requests, a period lasts longer: chance would decide which of them it includes.
  private static final int PERIOD_REQUESTS_MIN = 16;

  private static final long SLOW_PERIOD_NANOS = 1_000_000_000;

  /// Long enough for several flushes of a slow log.
  private static final double WRITTEN_AVERAGE_NANOS = 2e9;

  /// Long enough that a few slow periods hardly lower the sustained rate and busy share.
  private static final double SUSTAINED_AVERAGE_NANOS = 1e9;

  /// A device that is idle for longer is not what limits the appends. Commits would then save no
  /// time, and they take more CPU time than the journal.
  private static final double QUEUED_BUSY_SHARE = 0.95;

  /// A shorter queue says nothing about the bandwidth.
  private static final long QUEUED_BYTES_MIN = 64 << 10;

  /// With a smaller share of the bytes, the journal waits behind background tasks, which would take
  /// whatever bandwidth it saved.
  private static final double JOURNAL_SHARE_MIN = 0.125;

  /// Saturation outlasts so many periods without a queue, since flushes come in waves.
  private static final int QUIET_PERIODS_MAX = 8;

  /// A commit also writes the file system's metadata, and takes CPU time.
  public static final long COMMIT_BYTES_MIN = 6L * Folder.SECTOR_BYTES;

  private static final long COMMIT_BYTES_MAX = 4 << 20;

  /// After so many periods with commits, the journal is tried again, to measure the bandwidth.
  private static final int COMMIT_PERIODS_MAX = 600;

  /// The same until two measurements agree. A process that has just started lacks CPU time, which
  /// makes a fast device look slow.
  private static final int UNCONFIRMED_COMMIT_PERIODS_MAX = 25;

  private static final double AGREEING_DIFFERENCE_MAX = 0.15;

  /// The commits' own rate counts as the second measurement. It may differ more, since the file
  /// system's metadata is not seen.
  private static final double COMMITS_DIFFERENCE_MAX = 0.3;

  /// The share of the bandwidth that stores records if each is written twice.
  private static final double JOURNAL_RECORD_SHARE = 0.5;

  /// Commits may be a little slower than the journal, since they halve the device's wear.
  private static final double RECORD_SHARE_MIN = 0.42;

  /// The first backoff is short, since commits may have failed only because their code was not
  /// compiled yet. At the longest, trials that fail take about 1% of the time.
  private static final int BACKOFF_PERIODS_MIN = 1;

  private static final int BACKOFF_PERIODS_MAX = 256;
  private static final int BACKOFF_FACTOR = 4;

  /// A trial's first commits are large, since they take the appends that waited in the queue. So
  /// only the periods after these count as a success, and shorten the backoff.
  private static final int FIRST_COMMIT_PERIODS = 10;

  /// Below this sustained busy share, the load at which commits have failed counts as over. A
  /// single period says little, since the device is mostly idle between two waves of flushes.
  private static final double LOADED_BUSY_SHARE = 0.25;

  /// The time constant with which failed commits are then forgotten.
  private static final double FORGETTING_NANOS = 10.0 * PERIOD_NANOS;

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

  /// The moving averages of the periods without commits.
  private double sustainedRate;

  private double sustainedBusyShare;

  /// The rate when the device last became saturated.
  private double saturationRate;

  private boolean wasQueued;
  private int quietPeriods = QUIET_PERIODS_MAX;
  private boolean saturated;
  private int commitPeriods;
  private int commitPeriodsMax;

  /// The sum of the rates of those `commitPeriods`.
  private double commitRates;

  private double commitBytesMin;

  /// The moving average of the share of the bandwidth that stores records.
  private double recordShare = JOURNAL_RECORD_SHARE;

  /// The time constant with which `commitBytesMin` falls. It grows whenever that size is raised.
  private int backoffPeriods = BACKOFF_PERIODS_MIN;

  private double writtenBytesPerSecond;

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

  /// Reports that a write is a [commit][Disk.Priority#COMMIT]. Its requests are reported too.
  public void committed(long bytes) {
    period.commits++;
    period.committedBytes += bytes;
  }

  /// Reports the end of a request.
  public void ended(Kind kind, long bytes, long beganNanos, long nowNanos) {
    Invariant.ordered(1, inFlight--, "a request must have begun", kind);
    boolean lone = inFlight == 0 && busySinceNanos == beganNanos;
    period.busyNanos += nowNanos - busySinceNanos;
    busySinceNanos = nowNanos;
    period.bytes += bytes;
    period.writtenBytes += kind == Kind.WRITE ? bytes : 0;
    if (kind == Kind.SYNCED_WRITE) {
      period.syncedWrites++;
      period.syncedBytes += bytes;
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
      device =
          new Device(
              latencyNanos,
              (long) bytesPerSecond,
              Math.max(COMMIT_BYTES_MIN, (long) commitBytesMin),
              saturated,
              (long) writtenBytesPerSecond);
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
    boolean committed = saturated && period.commits > 0;
    boolean queued = !committed && period.hadQueue(nanos, latencyNanos);
    // The first period with a queue includes the burst.
    boolean atLimit = queued && (wasQueued || saturated);
    double rate = period.bytes * 1e9 / nanos;
    if (!committed) {
      double weight = Math.min(1, nanos / SUSTAINED_AVERAGE_NANOS);
      sustainedRate += (rate - sustainedRate) * weight;
      sustainedBusyShare += ((double) period.busyNanos / nanos - sustainedBusyShare) * weight;
    }
    // On a shared device, the periods with a queue are those in which other programs took most.
    // Compared with such a period alone, commits that are slower than the journal would seem fast.
    double bandwidth = Math.max(rate, sustainedRate);
    if (atLimit && !saturated) {
      boolean agrees = Math.abs(rate - saturationRate) <= AGREEING_DIFFERENCE_MAX * rate;
      commitPeriodsMax = agrees ? COMMIT_PERIODS_MAX : UNCONFIRMED_COMMIT_PERIODS_MAX;
      saturationRate = rate;
      bytesPerSecond = bandwidth;
    } else if (atLimit || rate > bytesPerSecond) {
      bytesPerSecond += (bandwidth - bytesPerSecond) / 2;
    }
    writtenBytesPerSecond +=
        (period.writtenBytes * 1e9 / nanos - writtenBytesPerSecond)
            * Math.min(1, nanos / WRITTEN_AVERAGE_NANOS);
    commitBytesMin -= commitBytesMin / backoffPeriods;
    if (committed) {
      compareWithJournal();
    } else {
      recordShare = JOURNAL_RECORD_SHARE;
      if (sustainedBusyShare < LOADED_BUSY_SHARE) {
        forgetFailedCommits(nanos);
      }
    }
    commitPeriods = committed ? commitPeriods + 1 : 0;
    commitRates = committed ? commitRates + rate : 0;
    if (commitPeriods == UNCONFIRMED_COMMIT_PERIODS_MAX
        && Math.abs(commitRates / commitPeriods - saturationRate)
            <= COMMITS_DIFFERENCE_MAX * saturationRate) {
      commitPeriodsMax = COMMIT_PERIODS_MAX;
    }
    wasQueued = queued;
    boolean limitsAppends = atLimit && period.syncedBytes >= JOURNAL_SHARE_MIN * period.bytes;
    quietPeriods = limitsAppends ? 0 : Math.min(QUIET_PERIODS_MAX, quietPeriods + 1);
    saturated =
        committed
            ? commitPeriods < commitPeriodsMax
            : limitsAppends || (saturated && quietPeriods < QUIET_PERIODS_MAX);
  }

  /// By the time that has passed, since a period without requests can last for hours.
  private void forgetFailedCommits(long nanos) {
    double kept = StrictMath.exp(-nanos / FORGETTING_NANOS);
    backoffPeriods = Math.max(BACKOFF_PERIODS_MIN, (int) (backoffPeriods * kept));
    commitBytesMin *= kept;
  }

  private void compareWithJournal() {
    double possibleBytes = Math.max(1, bytesPerSecond * period.busyNanos / 1e9);
    double recordBytes = (period.bytes + period.committedBytes) / 2.0;
    recordShare += (recordBytes / possibleBytes - recordShare) / 4;
    if (recordShare < RECORD_SHARE_MIN) {
      // A log has up to three commits waiting: one gathers, one is written, and one is synced.
      commitBytesMin =
          Math.min(
              COMMIT_BYTES_MAX,
              Math.max(2 * commitBytesMin, 4.0 * period.committedBytes / period.commits));
      backoffPeriods = Math.min(BACKOFF_PERIODS_MAX, BACKOFF_FACTOR * backoffPeriods);
      recordShare = JOURNAL_RECORD_SHARE;
    } else if (recordShare > JOURNAL_RECORD_SHARE && commitPeriods >= FIRST_COMMIT_PERIODS) {
      backoffPeriods = Math.max(BACKOFF_PERIODS_MIN, backoffPeriods - 1);
    }
  }

  /// The sums of the requests that have ended since `beganNanos`.
  private static final class Period {
    final long beganNanos;

    /// The time with at least one request in flight.
    long busyNanos;

    long bytes;
    long writtenBytes;
    int requests;
    int commits;
    long committedBytes;
    int syncedWrites;
    long syncedBytes;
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
