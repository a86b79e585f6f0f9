package barnabas.sim.cluster;

import barnabas.sim.check.Violation;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Operation;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The faults that are currently active on a machine's disks, applied to each disk operation. Owned
/// by its machine.
public final class ActiveDiskFaults implements DiskFaults {
  /// A task of a thousand operations still completes.
  private static final int SLOW_PERCENT = 3;

  /// The operations that a read-only file system rejects.
  private static final Set<Kind> CHANGES =
      EnumSet.of(Kind.WRITE, Kind.DURABLE_WRITE, Kind.RESIZE, Kind.SYNC, Kind.RENAME, Kind.DELETE);

  private final SimRandomness random;
  private final Predicate<Operation> lies;
  private @Nullable Pattern awaited;
  private Runnable onAwaited = () -> {};
  private @Nullable Kind failing;
  private int failuresLeft;
  private @Nullable Operation failedSync;
  private long slowNanosMax;
  private long stallEndNanos;
  private LongSupplier clock = () -> 0;
  private boolean hanging;
  private boolean readOnly;
  private boolean failed;
  private String badPath = "";
  private long badFrom;
  private long badTo;
  private @Nullable Pattern unreadable;
  private boolean wasFilled;

  /// @param lies the operations that this build skips while it reports success
  ActiveDiskFaults(SimRandomness random, Predicate<Operation> lies) {
    this.random = random;
    this.lies = lies;
  }

  @Override
  public Fault at(Operation operation) {
    checkNotRepeated(operation);
    if (awaited != null
        && (operation.kind() == Kind.OPEN || CHANGES.contains(operation.kind()))
        && awaited.matcher(operation.path()).matches()) {
      awaited = null;
      onAwaited.run();
    }
    if (hanging) {
      return new Hangs();
    }
    if (readOnly && CHANGES.contains(operation.kind())) {
      failed = true;
      return Fault.readOnly();
    }
    if (operation.kind() == Kind.READ
        && operation.path().equals(badPath)
        && operation.position() < badTo
        && operation.position() + operation.length() > badFrom) {
      failed = true;
      return Fault.broken();
    }
    if (operation.kind() == Kind.READ
        && unreadable != null
        && unreadable.matcher(operation.path()).matches()) {
      failed = true;
      return Fault.broken();
    }
    if (operation.kind() == failing && failuresLeft > 0) {
      failuresLeft--;
      failedSync = failing == Kind.SYNC ? operation : null;
      failed = true;
      return Fault.broken();
    }
    if (lies.test(operation)) {
      return new Lies();
    }
    if (stallEndNanos > clock.getAsLong()) {
      return new LateUntil(stallEndNanos);
    }
    return slowNanosMax > 0 && random.chance(SLOW_PERCENT)
        ? new Slow(random.upTo(slowNanosMax))
        : Fault.NONE;
  }

  /// The pages of a failed sync count as clean, so a retry would report lost bytes as durable.
  private void checkNotRepeated(Operation operation) {
    if (operation.equals(failedSync)) {
      throw new Violation("a failed sync is not retried", operation.path());
    }
    failedSync = null;
  }

  /// Calls the listener once, when a matching file is next opened or changed.
  public void await(String files, Runnable listener) {
    awaited = Pattern.compile(files);
    onAwaited = listener;
  }

  /// Makes the next operations of a kind fail.
  public void fail(Kind kind, int times) {
    failing = kind;
    failuresLeft = times;
  }

  /// Makes reads of these bytes of a file fail; an empty path ends the fault.
  public void badSector(String path, long from, long to) {
    badPath = path;
    badFrom = from;
    badTo = to;
  }

  /// Makes reads of files whose path matches fail; null ends the fault.
  public void unreadable(@Nullable Pattern files) {
    unreadable = files;
  }

  /// Records that the disk was full, so creating a log may have failed.
  public void filled() {
    wasFilled = true;
  }

  public boolean wasFilled() {
    return wasFilled;
  }

  public void slow(long nanosMax) {
    slowNanosMax = nanosMax;
  }

  /// Delays every later operation until at least the given time.
  public void stall(long untilNanos, LongSupplier nanos) {
    stallEndNanos = untilNanos;
    clock = nanos;
  }

  public void hang() {
    hanging = true;
  }

  /// Makes the disk read-only, or writable again.
  public void readOnly(boolean only) {
    readOnly = only;
  }

  public boolean hangs() {
    return hanging;
  }

  /// Ends the faults that do not outlive a process.
  void restarted() {
    failing = null;
    failedSync = null;
    failed = false;
    hanging = false;
  }

  public void calm() {
    restarted();
    awaited = null;
    slowNanosMax = 0;
    stallEndNanos = 0;
    readOnly = false;
    badPath = "";
    unreadable = null;
  }

  /// Whether an operation has failed since the process started.
  public boolean hasFailed() {
    return failed;
  }
}
