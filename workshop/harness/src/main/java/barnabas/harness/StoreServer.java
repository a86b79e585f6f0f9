package barnabas.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// An object store's server on loopback, with one bucket and without telemetry. `workshop/needs
/// stores` installs the programs.
public record StoreServer(Kind kind, Node process, int port) implements AutoCloseable {
  private static final String BUCKET = "history";
  private static final String USER = "tester";
  private static final String SECRET =
      Base64.getEncoder().encodeToString("only for this test".getBytes(UTF_8));

  /// The system properties of a client. They keep the SDKs from the user's own accounts.
  public static final Map<String, String> CLIENT_PROPERTIES =
      Map.of(
          "aws.accessKeyId",
          USER,
          "aws.secretAccessKey",
          SECRET,
          "aws.disableEc2Metadata",
          "true",
          "aws.configFile",
          "/dev/null",
          "aws.sharedCredentialsFile",
          "/dev/null",
          "AZURE_STORAGE_KEY",
          SECRET);

  /// The credentials for S3, as environment variables.
  public static final Map<String, String> CLIENT_VARIABLES =
      Map.of("AWS_ACCESS_KEY_ID", USER, "AWS_SECRET_ACCESS_KEY", SECRET);

  /// The server's program.
  public enum Kind {
    SEAWEEDFS,
    MINIO,
    AZURITE
  }

  /// @param home the checkout
  /// @param folder gets the data and the log
  public static StoreServer start(Kind kind, Path home, Path folder) throws IOException {
    return start(kind, home, folder, Ports.free());
  }

  public static StoreServer start(Kind kind, Path home, Path folder, int port) throws IOException {
    Path data = Files.createDirectories(folder.resolve("store"));
    var process =
        new Node(
            Distribution.of(command(kind, home.resolve("target/stores"), data, port)),
            folder.resolve("store.log"),
            List.of());
    process.addEnvironment(
        switch (kind) {
          case SEAWEEDFS -> CLIENT_VARIABLES;
          case MINIO ->
              Map.of(
                  "MINIO_ROOT_USER",
                  USER,
                  "MINIO_ROOT_PASSWORD",
                  SECRET,
                  "MINIO_UPDATE",
                  "off",
                  "MINIO_BROWSER",
                  "off",
                  "MINIO_SITE_REGION",
                  "eu-west-1",
                  "MINIO_KMS_SECRET_KEY",
                  "test:" + Base64.getEncoder().encodeToString(new byte[32]));
          case AZURITE -> Map.of("AZURITE_ACCOUNTS", USER + ":" + SECRET);
        });
    JavaProcess.atTheEnd(process::close);
    var server = new StoreServer(kind, process, port);
    process
        .start()
        .awaitReady(Duration.ofMinutes(2), () -> Ports.listens(port) && server.createBucket());
    return server;
  }

  /// A value of `remote.log.storage.url`, to which `&OPTION=VALUE` may be appended.
  public String url() {
    return (kind == Kind.AZURITE
            ? "azure://" + USER + "/%s/main?endpoint=%s"
            : "s3://%s/main?endpoint=%s&region=eu-west-1")
        .formatted(BUCKET, endpoint());
  }

  @Override
  public void close() {
    process.close();
  }

  private String endpoint() {
    return "http://127.0.0.1:" + port + (kind == Kind.AZURITE ? "/" + USER : "");
  }

  private static List<String> command(Kind kind, Path programs, Path data, int port) {
    return switch (kind) {
      case SEAWEEDFS ->
          Stream.concat(
                  Stream.of(
                      programs + "/bin/weed",
                      "-logtostderr",
                      "server",
                      "-ip=127.0.0.1",
                      "-ip.bind=127.0.0.1",
                      "-dir=" + data,
                      "-master.telemetry=false",
                      "-volume.max=64",
                      "-s3",
                      "-s3.port=" + port,
                      "-s3.port.iceberg=0",
                      "-s3.port.grpc=" + Ports.free()),
                  Stream.of("-master", "-volume", "-filer")
                      .flatMap(
                          part ->
                              Stream.of(
                                  part + ".port=" + Ports.free(),
                                  part + ".port.grpc=" + Ports.free())))
              .toList();
      case MINIO ->
          List.of(
              programs + "/bin/minio",
              "server",
              "--address=127.0.0.1:" + port,
              "--certs-dir=" + data.resolveSibling("certs"),
              data.toString());
      case AZURITE ->
          List.of(
              programs + "/node_modules/.bin/azurite-blob",
              "--disableTelemetry",
              "--skipApiVersionCheck",
              "--blobHost",
              "127.0.0.1",
              "--blobPort",
              String.valueOf(port),
              "--location",
              data.toString());
    };
  }

  private boolean createBucket() throws IOException {
    var curl = new ArrayList<>(List.of("curl", "-fs", "--noproxy", "*", "-X", "PUT"));
    String bucket = endpoint() + "/" + BUCKET;
    if (kind == Kind.AZURITE) {
      String date =
          "x-ms-date:"
              + DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC));
      String signed =
          "PUT"
              + "\n".repeat(12)
              + date
              + String.join("/", "\n", USER, USER, BUCKET)
              + "\nrestype:container";
      curl.addAll(
          List.of(
              "-H",
              date,
              "-H",
              "Authorization: SharedKey " + USER + ":" + hmac(signed),
              bucket + "?restype=container"));
    } else {
      curl.addAll(
          List.of("--aws-sigv4", "aws:amz:eu-west-1:s3", "--user", USER + ":" + SECRET, bucket));
    }
    return Program.run(Path.of("."), "", curl).code() == 0;
  }

  private static String hmac(String text) throws IOException {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(Base64.getDecoder().decode(SECRET), mac.getAlgorithm()));
      return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }
}
