package barnabas.log.directory;

import barnabas.log.LogScrub;
import barnabas.log.PartitionLog;
import barnabas.log.compaction.DiskThrottle;
import barnabas.log.file.LogId;
import barnabas.log.readiness.Need;
import barnabas.world.Meter;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the stored batches of the logs in a [LogRegistry], one log at a time, so that
/// corruption is found while another replica may still have the data. Owned by the registry's loop.
///
/// A pass finds every bit flip that occurred before it began. Its duration is the size of the logs
/// divided by the rate limit.
final class Scrubber {

  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /// Caps the first delay, so that a frequently restarted process still scrubs its logs.
  private static final long FIRST_DELAY_MS_MAX = 600_000;

  /// A smaller segment has no closed block to verify.
  private static final int BLOCK_BYTES_MIN = 64 << 10;

  private static final long NANOS_PER_MS = 1_000_000;

  private final LogRegistry registry;
  private final ScrubSettings settings;
  private final Meter.Counter passes;
  private final Meter.Counter bytesRead;
  private final Meter.Counter damagesFound;
  private final DiskThrottle pace;
  private long beganNanos;
  private long passBytes;
  private long passDamages;

  /// The scrub of the current log; null between two logs.
  private @Nullable LogScrub log;

  private @Nullable LogId last;

  Scrubber(LogRegistry registry, ScrubSettings settings, Meter meter) {
    this.registry = registry;
    this.settings = settings;
    this.passes = meter.counter("log_scrub_passes");
    this.bytesRead = meter.counter("log_scrub_read_bytes");
    this.damagesFound = meter.counter("log_scrub_damages");
    this.pace = new DiskThrottle(registry.loop(), settings.bytesPerSecond());
  }

  void start() {
    if (settings.intervalMs() >= 0) {
      registry.loop().after(Math.min(settings.intervalMs(), FIRST_DELAY_MS_MAX), this::begin);
    }
  }

  private void begin() {
    beganNanos = registry.loop().nanos();
    passBytes = 0;
    passDamages = 0;
    last = null;
    next();
  }

  private void next() {
    if (registry.offline() != null) {
      return;
    }
    long pauseMs = pace.pauseMs();
    if (pauseMs > 0) {
      registry.loop().after(pauseMs, this::next);
      return;
    }
    LogScrub scrub = log;
    if (scrub == null) {
      nextLog();
    } else {
      pace.begins();
      scrub.piece(this::read);
    }
  }

  private void nextLog() {
    Iterator<PartitionLog> behind = registry.logsAfter(last).iterator();
    if (!behind.hasNext()) {
      end();
      return;
    }
    PartitionLog next = behind.next();
    last = next.id();
    Runnable goOn = () -> registry.loop().post(this::next);
    if (!next.isReady(Need.FILES)
        && next.segmentCount() == 1
        && next.sizeBytes() < BLOCK_BYTES_MIN) {
      verifyByLoad(next, goOn);
      return;
    }
    next.whenReady(
        Need.FILES,
        () -> {
          log = next.segmented().scrub();
          next();
        },
        _ -> goOn.run());
  }

  /// A load verifies the batches that are in no closed block. It counts as one block.
  private void verifyByLoad(PartitionLog unloaded, Runnable then) {
    if (unloaded.sizeBytes() == 0) {
      then.run();
      return;
    }
    pace.begins();
    unloaded.whenReady(
        Need.READ,
        _ -> {
          pace.moved(BLOCK_BYTES_MIN);
          then.run();
        });
  }

  /// Whether a log must stay loaded for its scrub.
  boolean isReading(PartitionLog candidate) {
    return log != null && candidate.id().equals(last);
  }

  private void read(LogScrub.Piece piece) {
    pace.moved(piece.bytes());
    bytesRead.add(piece.bytes());
    damagesFound.add(piece.damages());
    passBytes += piece.bytes();
    passDamages += piece.damages();
    if (piece.ended()) {
      log = null;
    }
    // By a message, since a log without anything to read answers before `piece` returns.
    registry.loop().post(this::next);
  }

  private void end() {
    passes.add(1);
    long tookMs = (registry.loop().nanos() - beganNanos) / NANOS_PER_MS;
    if (passBytes > 0) {
      String path = registry.disk().path();
      LOG.info(
          "{}: {} bytes scrubbed in {} ms, damaged ranges found: {}",
          path,
          passBytes,
          tookMs,
          passDamages);
    }
    registry.loop().after(Math.max(1, settings.intervalMs() - tookMs), this::begin);
  }
}
