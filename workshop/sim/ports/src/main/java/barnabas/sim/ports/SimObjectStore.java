package barnabas.sim.ports;

import barnabas.world.Loop;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// A simulated bucket, with outages, lost answers and late writes. A store task runs as one event.
/// Owned by the simulation.
public final class SimObjectStore implements ObjectStore {
  private static final long NANOS_PER_MS = 1_000_000;

  private final SimWorld world;
  private final SimRandomness random;
  private final TreeMap<String, byte[]> objects;
  private final Map<Request, Long> requests = new TreeMap<>();
  private Faults faults = Faults.NONE;
  private long downloadedBytes;
  private boolean renewing;
  private boolean failsRenewals;
  private long renewalRequests;
  private long lateTasks;
  private Consumer<String> observer = _ -> {};
  private Predicate<String> denied = _ -> false;

  /// The kinds of requests.
  public enum Request {
    PUT,
    GET,
    LIST,
    DELETE
  }

  /// The faults of the store.
  ///
  /// @param failurePercent the requests that fail without an effect; 100 is an outage
  /// @param latePercent the writes and deletions that fail, and take effect within `lateMsMax`
  /// @param damagePercent the downloads with a wrong bit
  /// @param delayMsMax before a task runs, and again before its outcome
  public record Faults(
      int failurePercent, int latePercent, long lateMsMax, int damagePercent, long delayMsMax) {
    public static final Faults NONE = new Faults(0, 0, 0, 0, 2);
    public static final Faults OUTAGE = new Faults(100, 0, 0, 0, 1_000);
  }

  private boolean deniesDeletions;

  public SimObjectStore(SimWorld world) {
    this(world, new TreeMap<>());
  }

  private SimObjectStore(SimWorld world, TreeMap<String, byte[]> objects) {
    this.objects = objects;
    this.world = world;
    this.random = new SimRandomness(~world.seed());
  }

  /// The port for a machine's current process.
  public RemoteStorage port(SimNode machine) {
    SimNode.ProcessRun life = machine.processRun();
    return new RemoteStorage() {
      @Override
      public <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome) {
        later(
            life,
            () -> {
              renewing = pool == Pool.OWNER;
              lateTasks += pool == Pool.LATE_COPIER ? 1 : 0;
              try {
                T value = task.run(SimObjectStore.this);
                later(life, () -> owner.post(() -> outcome.done(value)));
              } catch (IOException cause) {
                later(life, () -> owner.post(() -> outcome.failed(cause)));
              } catch (SimDisk.Hanging _) {
                world.count("store task hangs at a disk");
              } finally {
                renewing = false;
              }
            });
      }
    };
  }

  /// The same objects, with faults and counts of its own.
  public SimObjectStore view() {
    return new SimObjectStore(world, objects);
  }

  /// The same objects for a cluster in another simulation, whose network is separate.
  public SimObjectStore viewFrom(SimWorld other) {
    return new SimObjectStore(other, objects);
  }

  /// Reports the name of each object that has been written or deleted.
  public void onChange(Consumer<String> next) {
    observer = next;
  }

  public void faults(Faults next) {
    faults = next;
  }

  /// Refuses the downloads of some objects, as a store does with those in an archive class.
  public void denyReads(Predicate<String> names) {
    denied = names;
  }

  public void denyDeletions(boolean denies) {
    deniesDeletions = denies;
  }

  /// Lets only the renewals of the ownership fail, or succeed again.
  public void failRenewals(boolean fails) {
    failsRenewals = fails;
  }

  /// The content by name, which a test may change.
  public SortedMap<String, byte[]> objects() {
    return objects;
  }

  /// The requests of the tasks that renew the ownership, which go on while a cluster is idle.
  public long renewalRequests() {
    return renewalRequests;
  }

  /// The number of tasks that have run for late uploads.
  public long lateTasks() {
    return lateTasks;
  }

  /// The requests of all other tasks.
  public long count(Request kind) {
    return requests.getOrDefault(kind, 0L);
  }

  public long downloadedBytes() {
    return downloadedBytes;
  }

  @Override
  public void put(String name, ByteBuffer bytes) throws IOException {
    byte[] content = new byte[bytes.remaining()];
    bytes.duplicate().get(content);
    change(Request.PUT, name, () -> objects.put(name, content));
  }

  @Override
  public void putIfAbsent(String name, ByteBuffer bytes) throws IOException {
    if (!objects.containsKey(name)) {
      put(name, bytes);
    }
  }

  @Override
  public byte[] get(String name) throws IOException {
    return get(name, 0, Integer.MAX_VALUE);
  }

  @Override
  public byte[] get(String name, long position, int length) throws IOException {
    begin(Request.GET);
    if (denied.test(name)) {
      throw new IOException("403 for " + name);
    }
    byte[] whole = objects.get(name);
    if (whole == null) {
      throw new MissingObject(name);
    }
    byte[] part =
        Arrays.copyOfRange(
            whole,
            (int) Math.min(position, whole.length),
            (int) Math.min(position + length, whole.length));
    if (part.length > 0 && random.chance(faults.damagePercent)) {
      part[random.nextInt(part.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    }
    downloadedBytes += part.length;
    return part;
  }

  @Override
  public void get(String name, long position, ByteBuffer target) throws IOException {
    target.put(get(name, position, target.remaining()));
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    begin(Request.LIST);
    SortedMap<String, Long> sizes = new TreeMap<>();
    objects
        .subMap(folder, folder + Character.MAX_VALUE)
        .forEach(
            (name, bytes) ->
                sizes.put(name.substring(folder.length()).split("/", 2)[0], (long) bytes.length));
    return sizes;
  }

  @Override
  public void delete(String name) throws IOException {
    if (deniesDeletions) {
      throw new IOException("the retention policy protects " + name);
    }
    change(Request.DELETE, name, () -> objects.remove(name));
  }

  @Override
  public void close() {}

  private void change(Request kind, String name, Runnable change) throws IOException {
    Runnable effect =
        () -> {
          change.run();
          observer.accept(name);
        };
    begin(kind);
    if (random.chance(faults.latePercent)) {
      long lateNanos = random.chance(50) ? 0 : random.upTo(faults.lateMsMax * NANOS_PER_MS);
      world.schedule(
          world.node("store").processRun(), world.nanos() + lateNanos, "late " + kind, effect);
      throw new IOException("the request has timed out");
    }
    effect.run();
  }

  private void begin(Request kind) throws IOException {
    if (renewing) {
      renewalRequests++;
    } else {
      requests.merge(kind, 1L, Long::sum);
    }
    if (random.chance(faults.failurePercent) || (renewing && failsRenewals)) {
      throw new IOException("503 Service Unavailable");
    }
  }

  private void later(SimNode.ProcessRun life, Runnable action) {
    world.schedule(
        life, world.nanos() + random.upTo(faults.delayMsMax * NANOS_PER_MS), "store", action);
  }
}
