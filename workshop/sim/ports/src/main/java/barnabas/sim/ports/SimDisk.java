package barnabas.sim.ports;

import barnabas.sim.ports.DiskFaults.Fault;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.world.Device;
import barnabas.world.DeviceModel;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/// A simulated log directory for the lifetime of one process. Owned by its node.
///
/// A task runs as one event. The power can be cut at any of its operations. A loop's reads complete
/// inside the call or later.
public final class SimDisk implements Disk {
  private static final long OPERATION_NANOS = 20_000;

  private final SimWorld world;
  private final SimNode.ProcessRun life;
  private final String path;
  private final String name;
  private final SimMedium medium;
  private final SimFolder folder;
  private final Map<Integer, ArrayDeque<LongConsumer>> lanes = new TreeMap<>();

  private final DeviceModel model;

  /// The delay of the work that is running, and its requests to the device.
  private long slowNanos;

  private long transferredBytes;

  private DeviceModel.Kind requestKind = DeviceModel.Kind.READ;
  private int openFiles;

  SimDisk(SimWorld world, SimNode.ProcessRun processRun, String path, SimMedium medium) {
    this.world = world;
    this.life = processRun;
    this.path = path;
    this.name = "disk " + path;
    this.medium = medium;
    this.model = new DeviceModel(world.nanos());
    this.folder = new SimFolder(this, medium);
  }

  @Override
  public String path() {
    return path;
  }

  @Override
  public <T> void run(Loop owner, int lane, Task<T> task, Outcome<T> outcome) {
    requireAlive();
    ArrayDeque<LongConsumer> waiting = lanes.computeIfAbsent(lane, l -> new ArrayDeque<>());
    waiting.add(
        beganNanos -> {
          if (finish(owner, () -> task.run(folder), outcome, beganNanos, false)) {
            waiting.remove();
            startNext(waiting);
          }
        });
    if (waiting.size() == 1) {
      startNext(waiting);
    }
  }

  @Override
  public void read(
      Loop owner, DiskFile file, long position, ByteBuffer target, Outcome<Integer> outcome) {
    requireAlive();
    Outcome<Integer> leased = leased((SimFile) file, outcome);
    if (inline()) {
      finish(owner, () -> file.read(position, target), leased, begin(), true);
    } else {
      later(began -> finish(owner, () -> file.read(position, target), leased, began, false));
    }
  }

  @Override
  public Space space() {
    long total = medium.capacityBytes();
    return new Space(Math.max(0, total - medium.usedBytes()), total);
  }

  @Override
  public Device device() {
    Device measured = model.device();
    // Without a volume, durations are random and so show no limits.
    return medium.volume == null ? Device.UNKNOWN : medium.volume.reported(measured, world.nanos());
  }

  boolean isOnVolume() {
    return medium.volume != null;
  }

  /// Files that are open, or closed with slices that were not released.
  public int openFiles() {
    return openFiles;
  }

  /// A file may be closed before its pending operations complete.
  private static <T> Outcome<T> leased(SimFile file, Outcome<T> outcome) {
    file.beginLease();
    return Outcome.of(
        value -> {
          file.endLease();
          outcome.done(value);
        },
        cause -> {
          file.endLease();
          outcome.failed(cause);
        });
  }

  private void startNext(ArrayDeque<LongConsumer> waiting) {
    LongConsumer next = waiting.peek();
    if (next != null) {
      later(next);
    }
  }

  private long begin() {
    model.began(world.nanos());
    return world.nanos();
  }

  /// @param work gets the time at which it began
  private void later(LongConsumer work) {
    long beganNanos = begin();
    Runnable action = () -> work.accept(beganNanos);
    long delay = OPERATION_NANOS + world.random().upTo(world.tuning().diskNanosMax());
    delay += medium.volume == null ? 0 : medium.volume.latencyNanos(world.random());
    world.schedule(life, Math.max(world.nanos(), medium.frozenUntilNanos()) + delay, name, action);
  }

  /// Runs one piece of work and delivers its outcome.
  ///
  /// @return whether it completed
  private <T> boolean finish(
      Loop owner, Step<T> step, Outcome<T> outcome, long beganNanos, boolean here) {
    slowNanos = 0;
    transferredBytes = 0;
    requestKind = DeviceModel.Kind.READ;
    Runnable report;
    try {
      T value = step.take();
      report = () -> outcome.done(value);
    } catch (Hanging _) {
      return false;
    } catch (IOException failed) {
      report = () -> outcome.failed(failed);
    }
    Runnable delivery = measured(report, requestKind, transferredBytes, beganNanos);
    if (here && slowNanos == 0) {
      delivery.run();
    } else if (slowNanos > 0 && owner instanceof SimLoop loop) {
      loop.deliver(world.nanos() + slowNanos, delivery);
    } else {
      owner.post(delivery);
    }
    return true;
  }

  private Runnable measured(Runnable report, DeviceModel.Kind kind, long bytes, long beganNanos) {
    return () -> {
      model.ended(kind, bytes, beganNanos, world.nanos());
      report.run();
    };
  }

  /// Adds an operation to the running task's request, and charges it to the volume.
  private void transfer(Kind kind, int length) {
    boolean writes = kind == Kind.WRITE || kind == Kind.DURABLE_WRITE;

    if (writes) {
      requestKind = kind == Kind.WRITE ? DeviceModel.Kind.WRITE : DeviceModel.Kind.SYNCED_WRITE;
    }
    transferredBytes += writes ? length : 0;
    SimVolume volume = medium.volume;
    if (volume != null && writes) {
      slowNanos = Math.max(slowNanos, volume.charge(length, world.nanos()));
    } else if (volume != null && kind == Kind.SYNC) {
      slowNanos = Math.max(slowNanos, volume.chargeMetadata(world.nanos()));
    }
  }

  private boolean inline() {
    return medium.volume == null
        && medium.frozenUntilNanos() <= world.nanos()
        && world.random().chance(world.tuning().inlinePercent());
  }

  Fault step(Kind kind, String file) throws IOException {
    return step(kind, file, 0, 0);
  }

  /// Passes an operation through the hook and counts it.
  Fault step(Kind kind, String file, long position, int length) throws IOException {
    requireAlive();
    world.trace().mix(kind.ordinal() * 31L + file.hashCode());
    world.trace().mix(position);
    if (life.node().step()) {
      throw new ProcessAbort();
    }
    transfer(kind, length);
    Fault fault = medium.faults().at(new DiskFaults.Operation(kind, file, position, length));
    switch (fault) {
      case DiskFaults.Fails(String message) -> throw new IOException(message + ": " + file);
      case DiskFaults.Slow(long nanos) -> slowNanos += nanos;
      case DiskFaults.LateUntil(long nanos) ->
          slowNanos = Math.max(slowNanos, nanos - world.nanos());
      case DiskFaults.Hangs _ -> throw new Hanging();
      case DiskFaults.None _, DiskFaults.ReadsWrong _, DiskFaults.Lies _ -> {}
    }
    return fault;
  }

  /// The same for a write that is durable on return; a power cut or failure in its midst leaves any
  /// part of it.
  Fault stepDurableWrite(SimFile file, long position, ByteBuffer source) throws IOException {
    int length = source.remaining();
    requireSpace(position + length - file.inode().size());
    try {
      return step(Kind.DURABLE_WRITE, file.path(), position, length);
    } catch (ProcessAbort | IOException failed) {
      byte[] bytes = new byte[length];
      source.duplicate().get(bytes);
      file.inode().sync();
      file.inode().write(position, bytes);
      file.inode().failSync(random());
      throw failed;
    }
  }

  boolean hasSpace(long growth) {
    return medium.hasSpaceFor(growth);
  }

  void requireSpace(long growth) throws IOException {
    if (!hasSpace(growth)) {
      throw new IOException("No space left on device");
    }
  }

  void requireAlive() {
    if (!life.alive()) {
      throw new IllegalStateException("the disk was used after its process ended");
    }
  }

  long wallMs() {
    return life.node().wallMs();
  }

  SimRandomness random() {
    return medium.random();
  }

  void mix(byte[] bytes) {
    world.trace().mix(bytes);
  }

  /// Fails as a process does that may open no more files.
  void requireFile() throws IOException {
    if (openFiles >= medium.filesMax()) {
      throw new IOException("Too many open files");
    }
  }

  void opened() {
    openFiles++;
  }

  void closed() {
    openFiles--;
  }

  /// A piece of work that returns a value.
  private interface Step<T> {
    T take() throws IOException;
  }

  /// Ends a piece of work that never completes.
  static final class Hanging extends Error {
    private static final long serialVersionUID = 1;

    Hanging() {
      super("hangs", null, false, false);
    }
  }
}
