package barnabas.broker.shard;

import barnabas.metadata.image.Topic;
import barnabas.wire.DescribeActivityResponse.RemoteRequests;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.ObjectStore;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Counts the requests of one loop's store tasks, for the metrics and by topic. Used on that loop.
record CountingStorage(RemoteStorage storage, Shard shard, Meter meter) implements RemoteStorage {
  private static final Pattern TOPIC_ID = Pattern.compile("[^/]+/([\\w-]{22})/");

  @Override
  public <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome) {
    var tally = new Tally();
    storage.run(
        owner,
        pool,
        store -> {
          tally.begun = true;
          return task.run(new CountingStore(store, tally));
        },
        Outcome.of(
            value -> {
              add(tally);
              outcome.done(value);
            },
            cause -> {
              add(tally);
              outcome.failed(cause);
            }));
  }

  private void add(Tally tally) {
    // The port fails a task unrun if it can't read the store's id.
    tally.get.requests += tally.begun ? 0 : 1;
    long failures = 0;
    for (Counts each : List.of(tally.put, tally.get, tally.list, tally.delete)) {
      meter.counter("remote_requests", "operation", each.operation).add(each.requests);
      meter
          .counter("remote_request_failures", "operation", each.operation)
          .add(each.requests - each.successes);
      if (each.bytes > 0) {
        meter.counter("remote_transferred_bytes", "operation", each.operation).add(each.bytes);
      }
      failures += each.requests - each.successes;
    }
    Matcher path = TOPIC_ID.matcher(tally.path);
    if (path.lookingAt() && shard.image().topic(Uuid.parse(path.group(1))) instanceof Topic topic) {
      shard
          .remoteRequests()
          .add(
              topic.id(),
              new RemoteRequests(
                  tally.put.requests,
                  tally.get.requests,
                  tally.list.requests,
                  tally.delete.requests,
                  failures));
    }
  }

  /// The requests of one task, which concerns at most one topic. Owned by the task until its end.
  private static final class Tally {
    private final Counts put = new Counts("put");
    private final Counts get = new Counts("get");
    private final Counts list = new Counts("list");
    private final Counts delete = new Counts("delete");
    private String path = "";
    private boolean begun;

    void begin(Counts kind, String name) {
      kind.requests++;
      path = name;
    }
  }

  private static final class Counts {
    private final String operation;
    private long requests;
    private long successes;
    private long bytes;

    Counts(String operation) {
      this.operation = operation;
    }

    void succeeded(long transferredBytes) {
      successes++;
      bytes += transferredBytes;
    }
  }

  private record CountingStore(ObjectStore store, Tally tally) implements ObjectStore {
    @Override
    public void put(String name, ByteBuffer bytes) throws IOException {
      tally.begin(tally.put, name);
      store.put(name, bytes);
      tally.put.succeeded(bytes.remaining());
    }

    @Override
    public void put(String name, Content content) throws IOException {
      tally.begin(tally.put, name);
      store.put(name, content);
      tally.put.succeeded(content.size());
    }

    @Override
    public void putIfAbsent(String name, ByteBuffer bytes) throws IOException {
      tally.begin(tally.put, name);
      store.putIfAbsent(name, bytes);
      tally.put.succeeded(bytes.remaining());
    }

    @Override
    public byte[] get(String name) throws IOException {
      tally.begin(tally.get, name);
      byte[] bytes = store.get(name);
      tally.get.succeeded(bytes.length);
      return bytes;
    }

    @Override
    public void get(String name, long position, ByteBuffer target) throws IOException {
      tally.begin(tally.get, name);
      int before = target.position();
      store.get(name, position, target);
      tally.get.succeeded(target.position() - before);
    }

    @Override
    public SortedMap<String, Long> list(String folder) throws IOException {
      tally.begin(tally.list, folder);
      SortedMap<String, Long> sizes = store.list(folder);
      tally.list.succeeded(0);
      return sizes;
    }

    @Override
    public void delete(String name) throws IOException {
      tally.begin(tally.delete, name);
      store.delete(name);
      tally.delete.succeeded(0);
    }

    @Override
    public void delete(List<String> names) throws IOException {
      if (!names.isEmpty()) {
        tally.begin(tally.delete, names.getFirst());
        store.delete(names);
        tally.delete.succeeded(0);
      }
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
