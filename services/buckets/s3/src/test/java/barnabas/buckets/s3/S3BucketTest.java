package barnabas.buckets.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.objects.BucketStore;
import barnabas.objects.StoreRefusal;
import barnabas.objects.StoreUrl;
import barnabas.security.pki.Authority;
import barnabas.security.pki.Identity;
import barnabas.world.ObjectStore;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.internal.ProfileCredentialsUtils;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFile;

/// The requests to a server on loopback that a profile names, and the handling of its errors.
@Tag("slow")
class S3BucketTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir Path folder;
  private final Properties properties = (Properties) System.getProperties().clone();
  private final Queue<Integer> errors = new ConcurrentLinkedQueue<>();
  private final Queue<String> requests = new ConcurrentLinkedQueue<>();
  private HttpServer server;
  private volatile Headers headers;
  private Map<String, String> variables = Map.of();

  @BeforeEach
  void start() throws IOException {
    assertThat(System.getenv().keySet())
        .as("variables that override the test's profile")
        .doesNotContain(
            "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS");
    server = HttpServer.create(ANY_PORT, 0, "/", this::answer);
    server.start();
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.configFile", folder.resolve("config").toString());
    System.setProperty("aws.sharedCredentialsFile", folder.resolve("none").toString());
    System.clearProperty("javax.net.ssl.trustStore");
    System.setProperty("aws.profile", "default");
    System.setProperty("aws.accessKeyId", "test");
    System.setProperty("aws.secretAccessKey", "test");
    profile("endpoint_url = http://127.0.0.1:" + server.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    System.setProperties(properties);
    server.stop(0);
  }

  @Test
  void anotherServerGetsNeitherChunksNorTrailingChecksums() throws IOException {
    put();

    assertThat(requests).containsExactly("PUT /bucket/a content");
  }

  @Test
  void aConditionalWriteIsRetriedAfterAConflict() throws IOException {
    // The first three requests test the condition.
    errors.addAll(List.of(200, 412, 200, 409, 412));

    try (var store = open("")) {
      store.putIfAbsent("a", UTF_8.encode("b"));
    }

    assertThat(requests).hasSize(5).endsWith("PUT /bucket/a b", "PUT /bucket/a b");
  }

  @Test
  void deletingAMissingObjectSucceedsAndAForbiddenOneFails() throws IOException {
    errors.addAll(List.of(404, 403));
    try (var store = open("")) {
      store.delete("a");

      assertThatThrownBy(() -> store.delete("a")).hasMessageContaining("status 403");
    }
  }

  @Test
  void theAuthoritiesOfACaBundleAreTrusted() throws Exception {
    Authority authority = Authority.create("CN=private");
    server.stop(0);
    server = httpsServer(authority.issue("CN=store", "127.0.0.1"));
    Path bundle = folder.resolve("bundle.pem");
    profile(
        "endpoint_url = https://127.0.0.1:"
            + server.getAddress().getPort()
            + "\nca_bundle = "
            + bundle);
    assertThatThrownBy(this::put).hasMessageContaining("the CA bundle " + bundle);
    variables =
        Map.of("AWS_CA_BUNDLE", authority.writeCertificate(folder.resolve("ca.pem")).toString());

    put();

    assertThat(requests).containsExactly("PUT /bucket/a content");
  }

  @Test
  void httpsProxyIsUsedWithItsPasswordExceptForNoProxy() throws Exception {
    Authority authority = Authority.create("CN=private");
    server.stop(0);
    server = httpsServer(authority.issue("CN=store", "127.0.0.1"));
    profile("endpoint_url = https://127.0.0.1:" + server.getAddress().getPort());
    String bundle = authority.writeCertificate(folder.resolve("ca.pem")).toString();
    try (var proxy = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> tunnel(proxy));
      String url = "http://ann:p%40ss@127.0.0.1:" + proxy.getLocalPort();

      variables = Map.of("AWS_CA_BUNDLE", bundle, "HTTPS_PROXY", url, "NO_PROXY", "127.0.0.0/8");
      put();
      variables = Map.of("AWS_CA_BUNDLE", bundle, "HTTPS_PROXY", url);
      put();
    }

    assertThat(requests)
        .containsExactly("PUT /bucket/a content", "tunnel", "PUT /bucket/a content");
  }

  @Test
  void aPlainEndpointUsesHttpProxyWithItsPassword() throws IOException {
    variables = Map.of("http_proxy", "ann:p%40ss@127.0.0.1:" + server.getAddress().getPort());

    put();

    assertThat(requests).singleElement().asString().startsWith("PUT http://127.0.0.1:");
    assertThat(headers.getFirst("Proxy-Authorization")).isEqualTo("Basic YW5uOnBAc3M=");
  }

  @Test
  void theSdksOwnClientsForCredentialsHaveTheSameSettings() throws IOException {
    put();

    assertThat(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.getStringValue())
        .contains(HttpClients.class.getName());
  }

  @Test
  void theRefusalOfALargeUploadNamesItsCause() throws IOException {
    try (var early = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> refuseBeforeTheBody(early));

      try (var store = open("?endpoint=http://127.0.0.1:" + early.getLocalPort())) {
        assertThatThrownBy(() -> store.put("a", ByteBuffer.allocate(8 << 20)))
            .isInstanceOf(StoreRefusal.class)
            .hasMessageContainingAll("bucket/a", "has expired", "check the credentials");
      }
    }
  }

  @Test
  void aProfileOfAwsLoginHasACredentialsProvider() throws IOException {
    profile(
        "login_session = arn:aws:iam::000000000000:user/test\nendpoint_url = http://127.0.0.1:"
            + server.getAddress().getPort());
    ProfileFile file = ProfileFile.defaultProfileFile();

    var credentials =
        new ProfileCredentialsUtils(file, file.profile("default").orElseThrow(), file::profile);

    assertThat(credentials.credentialsProvider()).isPresent();
  }

  @Test
  void aRefusalNamesThePermissionOrTheRegion() throws IOException {
    errors.addAll(List.of(403, 403, 301));

    try (var store = open("?encryption=sse-kms&kms-key=alias/a")) {
      assertThatThrownBy(() -> store.put("a", UTF_8.encode("a")))
          .isInstanceOf(StoreRefusal.class)
          .hasMessageEndingWith("s3:PutObject, and kms:GenerateDataKey");
      assertThat(headers.getFirst("x-amz-server-side-encryption")).isEqualTo("aws:kms");
      assertThat(headers.getFirst("x-amz-server-side-encryption-aws-kms-key-id"))
          .isEqualTo("alias/a");
      assertThatThrownBy(() -> store.list("")).hasMessageEndingWith("s3:ListBucket");
      assertThatThrownBy(() -> store.get("a")).hasMessageContaining("set region=eu-west-1");
    }
  }

  @Test
  void withoutBulkDeletionEachObjectIsDeleted() throws IOException {
    errors.add(501);

    try (var store = open("")) {
      store.delete(List.of("a", "b"));
    }

    assertThat(requests).endsWith("DELETE /bucket/a ", "DELETE /bucket/b ");
  }

  @Test
  void aDownloadThatBreaksOffIsRepeated() throws IOException {
    var lengths = new ConcurrentLinkedQueue<>(List.of(2, 4));
    server.createContext(
        "/bucket/cut",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 4);
            exchange.getResponseBody().write("abcd".getBytes(UTF_8), 0, lengths.remove());
            exchange.getResponseBody().flush();
          }
        });

    try (var store = open("")) {
      assertThat(store.get("cut", 0, 9)).asString(UTF_8).isEqualTo("abcd");
    }
  }

  @Test
  void anOutageOfTheCredentialServiceIsNoRefusal() {
    assertThat(System.getenv().keySet())
        .as("variables that supply credentials")
        .noneMatch(name -> name.matches("AWS_(ACCESS|CONTAINER|WEB).*"));
    System.clearProperty("aws.accessKeyId");
    assertThatThrownBy(this::put).isInstanceOf(StoreRefusal.class);

    errors.addAll(Collections.nCopies(100, 503));
    System.setProperty(
        "aws.containerCredentialsFullUri",
        "http://127.0.0.1:" + server.getAddress().getPort() + "/credentials");

    assertThatThrownBy(this::put).isExactlyInstanceOf(IOException.class);
    assertThat(requests).containsOnly("GET /credentials ");
  }

  private ObjectStore open(String query) throws IOException {
    var url = (StoreUrl.InBucket) StoreUrl.parse("s3://bucket" + query);
    return new BucketStore(url, new S3Bucket(url, variables));
  }

  private void put() throws IOException {
    try (var store = open("")) {
      store.put("a", ByteBuffer.wrap("content".getBytes(UTF_8)));
    }
  }

  private void profile(String lines) throws IOException {
    Files.writeString(folder.resolve("config"), "[default]\nregion = us-east-1\n" + lines + "\n");
  }

  private HttpServer httpsServer(Identity identity) throws Exception {
    char[] password = "test".toCharArray();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry(
        "server", identity.key(), password, new Certificate[] {identity.certificate()});
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keys, password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    HttpsServer https = HttpsServer.create(ANY_PORT, 0, "/", this::answer);
    https.setHttpsConfigurator(new HttpsConfigurator(tls));
    https.start();
    return https;
  }

  /// A proxy for `ann:p@ss`, which connects only to the test's server.
  private void tunnel(ServerSocket proxy) {
    while (!proxy.isClosed()) {
      try (Socket client = proxy.accept()) {
        if (!head(client).contains("Basic YW5uOnBAc3M=")) {
          reply(client, "407 Who\r\nProxy-Authenticate: Basic realm=\"a\"", "");
          continue;
        }
        requests.add("tunnel");
        try (var store = new Socket(proxy.getInetAddress(), server.getAddress().getPort())) {
          client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
          Thread.ofVirtual()
              .start(
                  new FutureTask<>(
                      () -> store.getInputStream().transferTo(client.getOutputStream())));
          client.getInputStream().transferTo(store.getOutputStream());
        }
      } catch (IOException _) {
        // The test has ended.
      }
    }
  }

  private static void refuseBeforeTheBody(ServerSocket early) {
    while (!early.isClosed()) {
      try (Socket client = early.accept()) {
        var _ = head(client);
        reply(
            client,
            "400 Bad Request",
            "<Error><Code>ExpiredToken</Code><Message>The token has expired.</Message></Error>");
        client.shutdownOutput();
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException _) {
        // The client has given up, or the test has ended.
      }
    }
  }

  private static String head(Socket client) throws IOException {
    var head = new StringBuilder();
    for (int next; head.indexOf("\r\n\r\n") < 0 && (next = client.getInputStream().read()) >= 0; ) {
      head.append((char) next);
    }
    return head.toString();
  }

  private static void reply(Socket client, String status, String body) throws IOException {
    String text = "HTTP/1.1 %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s";
    client.getOutputStream().write(text.formatted(status, body.length(), body).getBytes(UTF_8));
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body);
      int status = Objects.requireNonNullElse(errors.poll(), 200);
      headers = exchange.getRequestHeaders();
      exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-1");
      exchange.sendResponseHeaders(status, 0);
      if (status != 200) {
        String code =
            Map.of(404, "NoSuchKey", 301, "PermanentRedirect").getOrDefault(status, "Refused");
        exchange
            .getResponseBody()
            .write(("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8));
      }
    }
  }
}
