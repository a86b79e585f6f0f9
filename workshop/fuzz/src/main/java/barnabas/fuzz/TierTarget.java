package barnabas.fuzz;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.EpochHistory;
import barnabas.log.producer.AbortedTransaction;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.RemotePointer;
import barnabas.record.RecordBatch;
import barnabas.replica.remote.ManifestDraft;
import barnabas.replica.remote.NewestManifest;
import barnabas.replica.remote.ObjectContent;
import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemoteObject;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.remote.RemoteSearch;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.Manifest;
import barnabas.replica.schema.RemoteRecord;
import barnabas.replica.schema.StatePart;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Uuid;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Fuzzes the remote store: a manifest, its page, two objects with batches, and a copy of the
/// cluster's state. Each part of an input is one object. Reading and continuing them may only fail
/// with an [IOException], and a manifest's successor must be readable.
final class TierTarget implements Target {
  private static final RemotePrefix PREFIX =
      new RemotePrefix("c", new PartitionId(new Uuid(1, 2), 0));
  private static final StateFolder STATE = new StateFolder("c", "o", StateFolder.METADATA);

  private final SimWorld world = new SimWorld(1);
  private final SimObjectStore original = new SimObjectStore(world);

  TierTarget() throws IOException {
    var draft = new ManifestDraft(original, RemoteLog.empty(PREFIX, name(0)), name(1), 0);
    for (long offset : List.of(0L, 4L)) {
      draft.append(
          new ObjectContent(
              offset,
              List.of(block(offset), block(offset + 2)),
              List.of(new AbortedTransaction(1, 0, 8)),
              new EpochHistory(List.of(new EpochHistory.Entry(0, 0)))),
          ProducerSnapshot.of(offset + 4, new ProducerStates()),
          0);
    }
    Manifest whole =
        draft
            .store("t", 1, Map.of("a", "b"))
            .manifest()
            .withOrigins(List.of(new Manifest.Origin("c", 1)));
    Manifest.Entry page = whole.oldest().withFooterBytes(0);
    put(ObjectName.of(page), Manifest.DEFAULT.withObjects(List.of(whole.oldest())));
    put(name(1), whole.withPages(List.of(page)).withObjects(List.of(whole.objects().getLast())));
    STATE
        .begin(original, 0, 0, null)
        .write(original, StatePart.DEFAULT, List.of(ByteBuffer.allocate(2)).iterator(), true);
  }

  @Override
  public List<byte[]> seeds() {
    return List.of(Inputs.join(List.copyOf(original.objects().values())));
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    var objects = new SimObjectStore(world);
    var parts = Inputs.split(input).iterator();
    original
        .objects()
        .forEach(
            (path, bytes) -> objects.objects().put(path, parts.hasNext() ? parts.next() : bytes));
    ObjectStore store = allocating(objects);
    RemoteLog next;
    try {
      RemoteLog log = NewestManifest.find(store, PREFIX);
      if (log == null || STATE.read(store, _ -> {}) == null) {
        return false;
      }
      read(store, log);
      var draft = new ManifestDraft(store, log, name(2), 0);
      draft.appendMarkers(0);
      draft.deleteBefore(1);
      next = draft.store("t", 1, Map.of());
    } catch (IOException _) {
      return false;
    }
    Invariants.require(
        RemoteLog.read(store, PREFIX, new RemotePointer(next.summary(), 0, 0)).equals(next),
        "a manifest survives a round trip");
    return true;
  }

  private static void read(ObjectStore store, RemoteLog log) throws IOException {
    for (Manifest.Entry entry : log.manifest().objects()) {
      Invariants.require(
          Path.of("store").resolve(log.path(entry)).normalize().startsWith("store"),
          "a manifest names only objects in its store");
      RemoteObject object = log.object(store, entry);
      int end = object.blockCount();
      object.download(
          store,
          object.holding(entry.baseOffset()),
          end,
          ByteBuffer.allocate(object.position(end)));
    }
    for (boolean largest : List.of(false, true)) {
      new RemoteSearch(store, log, new RemoteSearch.Query(0, largest, 0, Long.MAX_VALUE)).run();
    }
  }

  /// With the interface's default methods, which allocate a requested length as real stores do.
  private static ObjectStore allocating(ObjectStore store) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          try {
            return method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : method.invoke(store, arguments);
          } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
          }
        };
    return (ObjectStore)
        Proxy.newProxyInstance(
            ObjectStore.class.getClassLoader(), new Class<?>[] {ObjectStore.class}, handler);
  }

  private void put(ObjectName name, Manifest content) throws IOException {
    var codec =
        new ReflectiveParser("barnabas.replica.remote.RemoteCodec", "encode", RemoteRecord.class);
    original.put(PREFIX.path(name), (ByteBuffer) requireNonNull(codec.parse(Set.of(), content)));
  }

  private static ObjectContent.Block block(long offset) {
    RecordBatch batch =
        SampleRequests.batch().producer(1, (short) 0, (int) offset).transactional().build();
    batch.assign(offset, 0);
    return ObjectContent.Block.of(batch.bytes(), batch.nextOffset());
  }

  private static ObjectName name(long number) {
    return new ObjectName(number, 0, 0, ObjectName.Kind.MANIFEST);
  }
}
