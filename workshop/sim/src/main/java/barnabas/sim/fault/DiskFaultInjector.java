package barnabas.sim.fault;

import barnabas.sim.cluster.ActiveDiskFaults;
import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.EventLog;
import barnabas.sim.scenario.TaskScheduler;
import java.util.List;
import java.util.regex.Pattern;

/// Injects temporary disk faults: failed operations, a full disk, slow operations and hangs. Owned
/// by the simulated cluster.
final class DiskFaultInjector {
  /// Files that are read while a broker runs and when it starts.
  private static final Pattern READ = Pattern.compile("[^/]+/.*");

  private static final long NANOS_PER_MS = 1_000_000;

  private final SimWorld world;
  private final TaskScheduler director;
  private final EventLog chronicle;
  private final PendingRepairs repairs;

  DiskFaultInjector(SimWorld world, EventLog chronicle) {
    this.world = world;
    this.director = new TaskScheduler(world);
    this.chronicle = chronicle;
    this.repairs = new PendingRepairs(director);
  }

  void inject(Event.OfDisk fault, BrokerMachine broker) {
    ActiveDiskFaults faults = broker.faults();
    switch (fault) {
      case Event.FailDisk f -> {
        broker.downNextMs(f.downMs());
        faults.fail(f.kind(), f.times());
      }
      case Event.FillDisk(int _, long leftBytes, long ms) -> {
        faults.filled();
        for (SimMedium medium : broker.media()) {
          medium.capacity(medium.usedBytes() + leftBytes);
          director.later(ms, () -> medium.capacity(SimMedium.UNLIMITED_BYTES));
        }
      }
      case Event.ReadOnlyDisk(int _, long ms) -> {
        faults.readOnly(true);
        director.later(ms, () -> faults.readOnly(false));
      }
      case Event.BadSector(int _, int bytes, long ms) -> badSector(broker, bytes, ms);
      case Event.UnreadableFiles(int _, String files, long ms) -> {
        faults.unreadable(Pattern.compile(files));
        director.later(ms, () -> faults.unreadable(null));
      }
      case Event.SlowDisk(int _, long nanosMax, long ms) -> {
        faults.slow(nanosMax);
        director.later(ms, () -> faults.slow(0));
      }
      case Event.StallDisk(int _, long ms) ->
          faults.stall(world.nanos() + ms * NANOS_PER_MS, world::nanos);
      case Event.FreezeDisk(int _, long ms) ->
          broker.media().forEach(medium -> medium.freezeUntil(world.nanos() + ms * NANOS_PER_MS));
      case Event.HangDisk(int _, long ms) -> {
        faults.hang();
        int processRun = broker.machine().processRuns();
        repairs.in(
            ms,
            () -> {
              if (broker.machine().processRuns() == processRun) {
                broker.end(broker.machine()::cutPower, 100);
              }
            });
      }
    }
  }

  /// Ends the processes whose disks hang.
  void heal() {
    repairs.all();
  }

  private void badSector(BrokerMachine broker, int bytes, long ms) {
    SimMedium medium = broker.media().get(world.random().nextInt(broker.media().size()));
    BitFlipper files = new BitFlipper(medium, world.random());
    List<String> paths = files.files(READ);
    if (!paths.isEmpty()) {
      String path = paths.get(world.random().nextInt(paths.size()));
      long size = files.bytes(path).limit();
      long from = size == 0 ? 0 : world.random().upTo(size - 1) / bytes * bytes;
      chronicle.log(() -> "%s can't be read from %d on".formatted(path, from));
      broker.faults().badSector(path, from, from + bytes);
      director.later(ms, () -> broker.faults().badSector("", 0, 0));
    }
  }
}
