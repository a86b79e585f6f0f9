package barnabas.objects;

import barnabas.world.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An [ObjectStore] on a vendor's SDK, whose operations have time limits and stream their bytes.
public final class BucketStore implements ObjectStore {
  private static final String DEFAULT_TIMEOUT_MS = "60000";

  /// A store without bulk deletion needs a request for each, within one time limit.
  private static final int DELETIONS_MAX = 100;

  private final StoreUrl.InBucket url;
  private final Bucket bucket;

  /// Null until it is tested.
  private volatile @Nullable Boolean honoursCondition;

  public BucketStore(StoreUrl.InBucket url, Bucket bucket) {
    this.url = url;
    this.bucket = bucket;
  }

  @Override
  public void put(String name, ByteBuffer bytes) throws IOException {
    put(name, new BufferContent(bytes));
  }

  @Override
  public void put(String name, Content content) throws IOException {
    upload(name, content, false);
  }

  @Override
  public void putIfAbsent(String name, ByteBuffer bytes) throws IOException {
    if (honoursCondition(name + WriterElection.FOLDER_SUFFIX + "test-" + UUID.randomUUID())) {
      upload(name, new BufferContent(bytes), true);
    } else {
      new WriterElection(this, name).putIfAbsent(bytes);
    }
  }

  @Override
  public byte[] get(String name) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var call = new BucketCall();
    var target =
        call.share(
            bytes::reset,
            piece ->
                bytes.write(
                    piece.array(), piece.arrayOffset() + piece.position(), piece.remaining()));
    run(call, name, () -> bucket.get(name, 0, Bucket.WHOLE, target));
    return bytes.toByteArray();
  }

  @Override
  public void get(String name, long position, ByteBuffer bytes) throws IOException {
    int start = bytes.position();
    // HTTP has no empty range, and a server may ignore an invalid one.
    int length = Math.max(1, bytes.remaining());
    var call = new BucketCall();
    var target =
        call.share(
            () -> bytes.position(start),
            piece ->
                bytes.put(
                    piece.slice(piece.position(), Math.min(piece.remaining(), bytes.remaining()))));
    run(call, name, () -> bucket.get(name, position, length, target));
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    Set<String> tokens = new HashSet<>();
    String next = null;
    do {
      String token = next;
      Bucket.Page page = await(new BucketCall(), folder, () -> bucket.list(folder, token));
      page.sizes().forEach((name, size) -> sizes.merge(name.replace("/", ""), size, Math::max));
      next = page.token();
      if (next != null && !tokens.add(next)) {
        throw new IOException(url + folder + ": the server repeats a page of its listing");
      }
    } while (next != null && !next.isEmpty());
    // Consoles create an empty object for a folder.
    sizes.remove("");
    return sizes;
  }

  @Override
  public void delete(String name) throws IOException {
    delete(List.of(name));
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (int from = 0; from < names.size(); from += DELETIONS_MAX) {
      var some = List.copyOf(names.subList(from, Math.min(names.size(), from + DELETIONS_MAX)));
      run(new BucketCall(), some.getFirst(), () -> bucket.delete(some));
    }
  }

  /// See [Bucket#lifecycleWarnings]. A folder has none.
  public static List<String> lifecycleWarnings(ObjectStore store, String name) throws IOException {
    return store instanceof BucketStore remote
        ? remote.await(new BucketCall(), name, () -> remote.bucket.lifecycleWarnings(name))
        : List.of();
  }

  @Override
  public void close() {
    bucket.close();
  }

  /// Tests the server once. Google Cloud Storage, for example, accepts a PUT with `If-None-Match`,
  /// and replaces the object.
  private boolean honoursCondition(String testName) throws IOException {
    if (honoursCondition instanceof Boolean known) {
      return known;
    }
    var content = new BufferContent(ByteBuffer.allocate(1));
    upload(testName, content, false);
    boolean honours = !upload(testName, content, true);
    honoursCondition = honours;
    try {
      delete(testName);
    } catch (StoreRefusal _) {
      // A backup needs no permission to delete, and nothing reads the object.
    }
    return honours;
  }

  private boolean upload(String name, Content content, boolean ifAbsent) throws IOException {
    var call = new BucketCall();
    Content shared = call.share(content);
    return await(call, name, () -> bucket.put(name, shared, ifAbsent));
  }

  private void run(BucketCall call, String name, IoCall.Action operation) throws IOException {
    await(call, name, operation);
  }

  private <T> T await(BucketCall call, String name, IoCall<T> operation) throws IOException {
    long timeoutMs = Long.parseLong(url.options().getOrDefault("timeout-ms", DEFAULT_TIMEOUT_MS));
    return call.run(url + name, timeoutMs, bucket.getClass().getClassLoader(), operation);
  }
}
