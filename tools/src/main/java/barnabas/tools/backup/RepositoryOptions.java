package barnabas.tools.backup;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.Secret;
import barnabas.tools.connection.Passwords;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The options that name a repository and its password.
final class RepositoryOptions {
  private static final String S3 = "s3://";

  @Parameters(
      arity = "0..1",
      paramLabel = "PLACE",
      description =
          "A folder, or s3://BUCKET/PREFIX with the AWS_ variables or files of AWS's tools.")
  @Nullable String location;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "Has the password of encrypted backups. The first backup decides on encryption.")
  @Nullable Path passwordFile;

  /// @param creates whether an empty place becomes a repository
  Repository open(boolean creates) throws IOException {
    String place = requireLocation();
    Secret password = passwordFile == null ? null : Passwords.read(passwordFile);
    Store store = store(place);
    try {
      return Repository.open(store, place, password, creates);
    } catch (IOException | ToolFailure e) {
      store.close();
      throw e;
    }
  }

  String requireLocation() {
    if (location == null || location.isBlank()) {
      throw ToolFailure.usage("name a folder, or s3://BUCKET/PREFIX");
    }
    return location;
  }

  private static Store store(String place) throws IOException {
    if (place.regionMatches(true, 0, S3, 0, S3.length())) {
      String[] parts = place.substring(S3.length()).split("/", 2);
      String prefix = parts.length < 2 ? "" : parts[1].replaceAll("^/+|/+$", "");
      if (parts[0].isEmpty()) {
        throw ToolFailure.usage(place + " names no bucket");
      }
      return bucket(parts[0], prefix.isEmpty() ? "" : prefix + "/");
    } else if (place.matches("[A-Za-z][A-Za-z0-9]*:/.*")) {
      throw ToolFailure.usage(place + " is neither a folder nor s3://BUCKET/PREFIX");
    }
    return new FolderStore(Path.of(place));
  }

  /// AWS's jars are in a folder of their own, since they would slow the start of every broker.
  private static Store bucket(String name, String prefix) throws IOException {
    List<URL> jars = new ArrayList<>();
    Path folder = Path.of(System.getProperty("barnabas.s3", "s3"));
    if (System.getProperty("barnabas.s3") == null || !Files.isDirectory(folder)) {
      throw new ToolFailure("this package can't use S3; use the full one, or a folder");
    }
    try (Stream<Path> files = Files.list(folder)) {
      for (Path jar : files.sorted().toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    var loader = new URLClassLoader(jars.toArray(URL[]::new), Store.class.getClassLoader());
    // The SDK finds its parts through it, also on the threads that this one starts.
    Thread.currentThread().setContextClassLoader(loader);
    try {
      return loader
          .loadClass("barnabas.backup.s3.S3Store")
          .asSubclass(Store.class)
          .getConstructor(String.class, String.class)
          .newInstance(name, prefix);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw new IllegalStateException(e);
    }
  }
}
