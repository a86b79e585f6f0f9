package barnabas.compat;

import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Suites;
import barnabas.harness.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An S3 server on loopback, with the bucket `lake`.
public final class S3Proxy {
  static final String KEY = "key-of-this-test";
  static final String SECRET = "only-for-this-test";

  private static final String SETTINGS =
      """
      s3proxy.endpoint=http://127.0.0.1:%d
      s3proxy.authorization=aws-v2-or-v4
      s3proxy.identity=%s
      s3proxy.credential=%s
      jclouds.provider=filesystem
      jclouds.filesystem.basedir=%s
      """;

  private S3Proxy() {}

  /// @param settings the file to write its settings and credentials to
  public static Node start(int port, Path settings, Path buckets) throws IOException {
    Files.createDirectories(buckets.resolve("lake"));
    Files.writeString(settings, SETTINGS.formatted(port, KEY, SECRET, buckets));
    Path jars = Checkout.TARGET.resolve("s3proxy").toAbsolutePath();
    Suites.jars(Checkout.ROOT.resolve("workshop/compat/clients/s3proxy").toAbsolutePath(), jars)
        .prepare();
    List<String> command = new ArrayList<>(Suites.jvm(jars + "/*", "org.gaul.s3proxy.Main"));
    command.addAll(List.of("--properties", settings.toString()));
    return Node.serve(command, port);
  }
}
