package barnabas.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.compat.harness.Checkout;
import barnabas.harness.StoreServer;
import barnabas.objects.ObjectStores;
import barnabas.objects.StoreCheck;
import barnabas.objects.StoreUrl;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The contract of [ObjectStore], on all adapters. `./check stores` runs it on the servers.
@Tag("slow")
final class ObjectStoreTest {

  @Nested
  final class InAFolder extends Contract {
    @Override
    String location(Path folder) {
      return folder.resolve("store").toString();
    }

    @Test
    void aPutSurvivesTheDeletionOfEmptyFolders() throws Exception {
      List<Callable<byte[]>> writers =
          IntStream.range(0, 100)
              .<Callable<byte[]>>mapToObj(
                  i ->
                      () -> {
                        String name = "shared/a/b/" + i;
                        store.put(name, UTF_8.encode("a"));
                        byte[] stored = store.get(name);
                        store.delete(List.of(name));
                        return stored;
                      })
              .toList();

      try (var threads = Executors.newFixedThreadPool(2)) {
        for (Future<byte[]> each : threads.invokeAll(writers)) {
          assertThat(each.get()).hasSize(1);
        }
      }

      assertThat(store.list("")).doesNotContainKey("shared");
    }
  }

  @Nested
  final class InSeaweedFs extends InABucket {
    InSeaweedFs() {
      super(StoreServer.Kind.SEAWEEDFS);
    }
  }

  @Nested
  final class InMinio extends InABucket {
    InMinio() {
      super(StoreServer.Kind.MINIO);
    }

    @Test
    void theCheckNamesAWrongRegion() throws IOException {
      assertThat(refusal(server.url().replace("eu-west-1", "us-west-2")))
          .contains("not in the region us-west-2", "eu-west-1");
    }

    @ParameterizedTest
    @CsvSource({"'', true", "&encryption=sse-s3, false", "&encryption=sse-kms&kms-key=test, false"})
    void theServerEncryptsOnRequest(String options, boolean readable) throws IOException {
      try (var encrypting = ObjectStores.open(server.url() + options)) {
        encrypting.put("secret", UTF_8.encode("plain text"));

        assertThat(encrypting.get("secret", 6, 4)).asString(UTF_8).isEqualTo("text");
      }
      Path file = server.process().log().resolveSibling("store/history/main/secret/xl.meta");
      assertThat(new String(Files.readAllBytes(file), UTF_8).contains("plain text"))
          .isEqualTo(readable);
    }

    @Test
    void theCheckNamesAWrongKey() throws IOException {
      assertThat(refusal(server.url() + "&encryption=sse-kms&kms-key=other")).contains("kms-key");
    }
  }

  @Nested
  final class InAzurite extends InABucket {
    InAzurite() {
      super(StoreServer.Kind.AZURITE);
    }
  }

  @Tag("stores")
  abstract static class InABucket extends Contract {
    private final Properties properties = (Properties) System.getProperties().clone();
    private final StoreServer.Kind kind;
    StoreServer server;

    InABucket(StoreServer.Kind kind) {
      this.kind = kind;
    }

    @Override
    String location(Path folder) throws IOException {
      server = StoreServer.start(kind, Checkout.ROOT, folder);
      System.setProperty("barnabas.lib", Checkout.ROOT.resolve("tools/target/dist").toString());
      StoreServer.CLIENT_PROPERTIES.forEach(System::setProperty);
      return server.url();
    }

    @AfterAll
    void stopServer() {
      System.setProperties(properties);
      server.close();
    }

    @Test
    void theCheckNamesAMissingBucketAndWrongCredentials() throws IOException {
      assertThat(refusal(server.url().replace("history", "absent"))).contains("create the");

      System.setProperty("aws.secretAccessKey", "mistyped");
      System.setProperty("AZURE_STORAGE_KEY", "mistyped");
      try {
        assertThat(refusal(server.url()))
            .contains("check the credentials")
            .doesNotContain("mistyped");
      } finally {
        StoreServer.CLIENT_PROPERTIES.forEach(System::setProperty);
      }
    }

    @Test
    void everyOperationOnAHangingServerEnds() throws IOException {
      server.process().pause();
      try (var impatient = ObjectStores.open(server.url() + "&timeout-ms=500")) {
        assertThatThrownBy(() -> impatient.put("late", new Generated(32 << 20, -1)))
            .hasMessageContaining("no answer");
        assertThatThrownBy(() -> impatient.get("late")).hasMessageContaining("no answer");
        assertThatThrownBy(() -> impatient.list("")).hasMessageContaining("no answer");
        assertThatThrownBy(() -> impatient.delete("late")).hasMessageContaining("no answer");
      } finally {
        server.process().resume();
      }
    }

    @Test
    void anUploadIsLargerThanTheHeap() throws IOException {
      int size = 160 << 20;
      assertThat(Runtime.getRuntime().maxMemory()).isLessThan(size);

      store.put("large/a", new Generated(size, -1));

      assertThat(store.list("large/")).containsEntry("a", (long) size);
    }

    @Test
    void aListingHasMoreThanAThousandNames() throws IOException {
      List<String> names = IntStream.range(0, 1_005).mapToObj(i -> "many/" + i).toList();
      for (String name : names) {
        store.put(name, UTF_8.encode("a"));
      }

      assertThat(store.list("many/")).hasSameSizeAs(names);
      store.delete(names);
      assertThat(store.list("many/")).isEmpty();
    }

    static String refusal(String url) throws IOException {
      StoreCheck check = StoreCheck.of(StoreUrl.parse(url));
      assertThat(check.refused()).as(check.fault()).isTrue();
      return check.fault();
    }
  }

  /// Bytes that follow from their position, and that only the creating thread may read.
  private record Generated(long size, long damagedPosition, Thread owner)
      implements ObjectStore.Content {
    Generated(long size, long damagedPosition) {
      this(size, damagedPosition, Thread.currentThread());
    }

    @Override
    public InputStream open() {
      return new InputStream() {
        private int position;

        @Override
        public int read() {
          throw new UnsupportedOperationException();
        }

        @Override
        public int read(byte[] target, int from, int countMax) throws IOException {
          assertThat(Thread.currentThread()).isSameAs(owner);
          int count = (int) Math.min(countMax, size - position);
          for (int i = from; i < from + count; i++, position++) {
            if (position == damagedPosition) {
              throw new IOException("damaged");
            }
            target[i] = (byte) (position ^ (position >> 8) ^ (position >> 16));
          }
          return count == 0 && countMax > 0 ? -1 : count;
        }
      };
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class Contract {
    ObjectStore store;
    private String url;

    abstract String location(Path folder) throws IOException;

    @BeforeAll
    void open(@TempDir Path folder) throws IOException {
      url = location(folder);
      store = ObjectStores.open(url);
      assertThat(store.list("")).isEmpty();
    }

    @AfterAll
    void close() {
      store.close();
    }

    @Test
    void onlyAnUnconditionalPutReplacesAnObject() throws IOException {
      store.putIfAbsent("put/a", UTF_8.encode("first"));
      store.putIfAbsent("put/a", UTF_8.encode("second"));
      assertThat(store.get("put/a")).asString(UTF_8).isEqualTo("first");

      store.put("put/a", UTF_8.encode("new"));

      assertThat(store.get("put/a")).asString(UTF_8).isEqualTo("new");
      // SeaweedFS sometimes still lists the folder of the deleted object that tested the condition.
      assertThat(store.list("put/").keySet()).contains("a").isSubsetOf("a", "a.claims");
      assertThat(store.list("put/a.claims/")).isEmpty();
    }

    @Test
    void theRemainingBytesOfAnyBufferAreStoredAndNotConsumed() throws IOException {
      byte[] bytes = new byte[1_100_000];
      new Random(1).nextBytes(bytes);
      ByteBuffer heap = ByteBuffer.wrap(bytes);
      ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length).put(0, bytes);
      for (ByteBuffer buffer : List.of(heap, heap.asReadOnlyBuffer(), direct)) {
        ByteBuffer part = buffer.slice(1, bytes.length - 2).position(3);

        store.put("buffer", part);

        assertThat(part.position()).isEqualTo(3);
        assertThat(ByteBuffer.wrap(store.get("buffer"))).isEqualTo(part);
      }
    }

    @ParameterizedTest
    @CsvSource({"1, 2, bc", "3, 9, de", "5, 1, ''", "9, 1, ''", "0, 0, ''", "2, 0, ''"})
    void aRangeEndsWithItsObject(long position, int length, String expected) throws IOException {
      store.put("range", UTF_8.encode("abcde"));

      assertThat(store.get("range", position, length)).asString(UTF_8).isEqualTo(expected);
    }

    @Test
    void aStreamIsStoredAndARangeFillsADirectBuffer() throws IOException {
      var content = new Generated(5_000_000, -1);
      ByteBuffer target = ByteBuffer.allocateDirect(5_000_000).position(7);

      store.put("stream", content);
      store.get("stream", 1_000, target);

      assertThat(target.flip().position(7))
          .isEqualTo(ByteBuffer.wrap(content.open().readAllBytes()).position(1_000));
    }

    @Test
    void unreadableContentIsNotStored() throws IOException {
      assertThatThrownBy(() -> store.put("damaged/a", new Generated(900_000, 800_000)))
          .isInstanceOf(IOException.class)
          .hasMessageEndingWith("damaged");

      assertThat(store.list("damaged/")).isEmpty();
    }

    @Test
    void aBulkDeletionRemovesOnlyItsObjects() throws IOException {
      for (String name : List.of("bulk/a", "bulk/b", "bulk/inner/c")) {
        store.put(name, UTF_8.encode("a"));
      }

      store.delete(List.of("bulk/a", "bulk/absent", "absent/a", "bulk/inner/c"));

      assertThat(store.list("bulk/")).containsKey("b").doesNotContainKey("a");
      assertThat(store.list("bulk/inner/")).isEmpty();
    }

    @Test
    void theCheckPasses() throws IOException {
      assertThat(StoreCheck.of(StoreUrl.parse(url)).fault()).isEmpty();
    }

    @Test
    void aListingHasTheDirectEntriesOfAFolder() throws IOException {
      store.put("list/a b+c", UTF_8.encode("abc"));
      store.put("list/empty", ByteBuffer.allocate(0));
      store.put("list/inner/a", UTF_8.encode("a"));
      store.put("listed", UTF_8.encode("a"));

      assertThat(store.list("list/"))
          .containsOnlyKeys("a b+c", "empty", "inner")
          .containsEntry("a b+c", 3L)
          .containsEntry("empty", 0L);
      assertThat(store.list("absent/")).isEmpty();
    }

    @Test
    void aDeletedObjectIsMissingAndCanBeDeletedAgain() throws IOException {
      store.put("deleted/a", UTF_8.encode("a"));

      store.delete("deleted/a");
      store.delete("deleted/a");

      assertThat(store.list("deleted/")).isEmpty();
      assertThatThrownBy(() -> store.get("deleted/a")).isInstanceOf(MissingObject.class);
      assertThatThrownBy(() -> store.get("deleted/a", 0, 1)).isInstanceOf(MissingObject.class);
    }
  }
}
