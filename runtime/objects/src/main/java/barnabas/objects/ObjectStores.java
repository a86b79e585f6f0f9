package barnabas.objects;

import barnabas.world.ObjectStore;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Opens an [ObjectStore] by its location. Each SDK's jars are in a folder of their own, since they
/// would slow the start of every broker.
public final class ObjectStores {
  private static final Map<String, String> ADAPTERS =
      Map.of(
          "s3", "barnabas.buckets.s3.S3Bucket", "azure", "barnabas.buckets.azure.AzureContainer");
  private static final Map<Path, ClassLoader> LOADERS = new HashMap<>();
  private static final String COMMAND_TIMEOUT_MS = "600000";

  private ObjectStores() {}

  /// Opens a store for a command.
  ///
  /// @throws MalformedURLException if the text is no [StoreUrl]
  /// @throws UnsupportedOperationException see [#requireInstalled]
  public static ObjectStore open(String url) throws IOException {
    return open(forCommand(StoreUrl.parse(url)));
  }

  /// Unlike a broker, a command does not repeat a failed operation. So its time limit outlasts the
  /// SDK's eight attempts of 30 s, and their backoff.
  static StoreUrl forCommand(StoreUrl url) {
    if (!(url instanceof StoreUrl.InBucket given)) {
      return url;
    }
    Map<String, String> options = new HashMap<>(given.options());
    options.putIfAbsent("timeout-ms", COMMAND_TIMEOUT_MS);
    return new StoreUrl.InBucket(given.scheme(), given.bucket(), given.prefix(), options);
  }

  public static ObjectStore open(StoreUrl url) throws IOException {
    return switch (url) {
      case StoreUrl.InFolder folder -> new FolderStore(folder.root().toAbsolutePath());
      case StoreUrl.InBucket bucket -> new BucketStore(bucket, adapter(bucket));
    };
  }

  /// @throws UnsupportedOperationException if this installation lacks the store's SDK
  public static void requireInstalled(StoreUrl url) {
    if (url instanceof StoreUrl.InBucket bucket) {
      jars(bucket);
    }
  }

  private static Bucket adapter(StoreUrl.InBucket url) throws IOException {
    ClassLoader loader = loader(jars(url));
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader);
    try {
      return loader
          .loadClass(ADAPTERS.get(url.scheme()))
          .asSubclass(Bucket.class)
          .getConstructor(StoreUrl.InBucket.class)
          .newInstance(url);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw new IllegalStateException(e);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  private static Path jars(StoreUrl.InBucket url) {
    String lib = System.getProperty("barnabas.lib");
    if (lib == null || !Files.isDirectory(Path.of(lib, url.scheme()))) {
      throw new UnsupportedOperationException(
          "this package can't use " + url.scheme() + "://; use the full one, or a folder");
    }
    return Path.of(lib, url.scheme());
  }

  private static synchronized ClassLoader loader(Path folder) throws IOException {
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path jar : files.sorted().toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    return LOADERS.computeIfAbsent(
        folder, _ -> new URLClassLoader(jars.toArray(URL[]::new), Bucket.class.getClassLoader()));
  }
}
