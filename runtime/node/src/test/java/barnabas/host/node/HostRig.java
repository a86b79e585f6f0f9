package barnabas.host.node;

import barnabas.host.disk.HostDisk;
import barnabas.host.disk.MemoryDisk;
import barnabas.host.os.HostMeter;
import barnabas.sockets.ConnectionLimits;
import barnabas.sockets.HostLoop;
import barnabas.sockets.HostNetwork;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/// The real ports, on a folder of the test's.
public final class HostRig implements Rig {

  private final HostMeter meter = new HostMeter();
  private final Map<String, HostLoop> loops = new ConcurrentHashMap<>();
  private final AtomicReference<Throwable> escaped = new AtomicReference<>();
  private final Disk disk;
  private final HostNetwork network;

  public HostRig(Path folder) {
    this(folder, true);
  }

  /// @param journalApart whether the directory's journal has a loop of its own, or shares `loop-0`
  public HostRig(Path folder, boolean journalApart) {
    try {
      Loop journal = loop(journalApart ? "journal" : "loop-0");
      disk = HostDisk.open(folder, (HostLoop) journal);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    network = new HostNetwork(new ConnectionLimits(100, 1_000), HostNetwork.SYSTEM_BUFFER, meter);
  }

  /// The same with a disk in the heap.
  HostRig(MemoryDisk disk) {
    this.disk = disk;
    network = new HostNetwork(new ConnectionLimits(100, 1_000), HostNetwork.SYSTEM_BUFFER, meter);
  }

  public HostMeter meter() {
    return meter;
  }

  @Override
  public Loop loop(String name) {
    return loops.computeIfAbsent(name, n -> HostLoop.selecting(n, meter, this::escaped));
  }

  private void escaped(Loop loop, Throwable cause) {
    escaped.compareAndSet(null, cause);
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public String host() {
    return "127.0.0.1";
  }

  @Override
  public void await(BooleanSupplier flag) {
    long end = System.nanoTime() + 60_000_000_000L;
    synchronized (flag) {
      while (!flag.getAsBoolean()) {
        long leftMs = (end - System.nanoTime()) / 1_000_000;
        if (leftMs <= 0 || escaped.get() != null) {
          throw new AssertionError("nothing came of it", escaped.get());
        }
        try {
          flag.wait(Math.min(leftMs, 100));
        } catch (InterruptedException e) {
          throw new AssertionError(e);
        }
      }
    }
  }

  @Override
  public void close() {
    loops.values().forEach(HostLoop::stop);
    if (disk instanceof HostDisk files) {
      files.close(5_000);
    }
  }
}
