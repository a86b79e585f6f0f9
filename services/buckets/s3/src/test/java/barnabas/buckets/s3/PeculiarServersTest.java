package barnabas.buckets.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.objects.BucketStore;
import barnabas.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Servers that ignore conditions, cut listings short, or keep deleted objects.
@Timeout(30)
class PeculiarServersTest {
  private static final String TOKEN = "<NextContinuationToken>.*</NextContinuationToken>";
  private static final String OLD_VERSIONS =
      "<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>";

  private final Properties properties = (Properties) System.getProperties().clone();
  @AutoClose ImitatedS3 server;
  @AutoClose BucketStore store;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.configFile", folder.resolve("none").toString());
    System.setProperty("aws.accessKeyId", "test");
    System.setProperty("aws.secretAccessKey", "test");
    server = new ImitatedS3();
    var url = (StoreUrl.InBucket) StoreUrl.parse(server.url());
    store = new BucketStore(url, new S3Bucket(url, Map.of()));
  }

  @AfterEach
  void stop() {
    System.setProperties(properties);
  }

  @ParameterizedTest
  @ValueSource(ints = {412, 501, 200})
  void theFirstWriterWinsWhateverTheServerDoesWithTheCondition(int status) throws IOException {
    server.conditionStatus = status;

    store.putIfAbsent("a", UTF_8.encode("first"));
    store.putIfAbsent("a", UTF_8.encode("second"));

    assertThat(store.get("a")).asString(UTF_8).isEqualTo("first");
    assertThat(store.list("")).hasSize(status == 412 ? 1 : 2);
  }

  @Test
  void aCutListingWithoutATokenContinuesAfterItsLastName() throws IOException {
    fill();
    server.listing = page -> page.replaceAll(TOKEN, "");

    assertThat(store.list("").keySet()).containsExactly("a", "b", "b0", "c", "d", "e", "f");
  }

  @Test
  void aListingThatCannotBeContinuedFails() {
    fill();
    server.ignoresStartAfter = true;
    for (List<String> change :
        List.of(
            List.of(TOKEN, ""),
            List.of(TOKEN, "<NextContinuationToken>p/a</NextContinuationToken>"),
            List.of(TOKEN + ".*", "</ListBucketResult>"),
            List.of("^.*", "<html><body>Please log in</body></html>"),
            List.of("^.*", ""))) {
      server.listing = page -> page.replaceAll(change.getFirst(), change.getLast());

      assertThatThrownBy(() -> store.list(""), "%s", change).hasMessageContaining("listing");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false, '', '', ''",
    "true, '', '', add a lifecycle rule",
    "true, p/, " + OLD_VERSIONS + ", ''",
    "true, p/x, " + OLD_VERSIONS + ", add a lifecycle rule",
    "false, p/x, <Expiration><Days>9</Days></Expiration>, objects that are in use",
    "false, q/, <Expiration><Days>9</Days></Expiration>, ''",
    "false, '', <Transition><StorageClass>GLACIER</StorageClass></Transition>, in use"
  })
  void theCheckWarnsOfKeptVersionsAndOfRemovedObjects(
      boolean isVersioned, String prefix, String action, String warning) throws IOException {
    server.isVersioned = isVersioned;
    server.lifecycleRules =
        action.isEmpty()
            ? ""
            : "<Rule><Status>Enabled</Status><Filter><Prefix>%s</Prefix></Filter>%s</Rule>"
                .formatted(prefix, action);

    assertThat(BucketStore.lifecycleWarnings(store, "a"))
        .hasSize(warning.isEmpty() ? 0 : 1)
        .allMatch(each -> each.contains(warning));
  }

  @Test
  void versioningIsFoundWithoutPermissionsForTheBucketsSettings() throws IOException {
    fill();
    server.hidesSettings = true;
    assertThat(BucketStore.lifecycleWarnings(store, "a")).isEmpty();

    server.isVersioned = true;

    assertThat(BucketStore.lifecycleWarnings(store, "a"))
        .singleElement()
        .asString()
        .contains("s3:GetLifecycleConfiguration");
  }

  private void fill() {
    for (String name : List.of("a", "b/1", "b/2", "b0", "c/1", "d/1", "e/1", "f")) {
      server.objects.put("p/" + name, new byte[1]);
    }
  }
}
