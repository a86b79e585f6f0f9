package barnabas.connect.installer;

import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import barnabas.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/// Maintains one folder per plugin, with exactly the jars that the lock file lists. Owned by the
/// installer's main thread.
///
/// Nothing here is synced: every startup verifies all checksums, and downloads corrupt jars again.
final class PluginFolders {
  private static final int CHECKSUM_DIGITS = 12;

  private final Path root;
  private final LockFile lock;
  private final Repositories repositories;

  /// An installed plugin.
  ///
  /// @param folder the folder for `plugin.path`. Connect gives each folder in it a class loader, so
  ///   it contains exactly one
  /// @param checksum the same wherever the same jars are installed
  record Installed(Path folder, String checksum) {}

  /// @param directory `connect.dir`
  PluginFolders(Path directory, Repositories repositories) throws IOException {
    this.root = Files.createDirectories(directory.resolve("plugins"));
    this.lock = new LockFile(directory.resolve("plugins.lock"));
    this.repositories = repositories;
  }

  Installed install(Plugin plugin) throws IOException, NotInstalled {
    List<Pin> pins = lock.pins(plugin).isEmpty() ? pin(plugin) : lock.pins(plugin);
    String checksum = Pin.checksum(pins).substring(0, CHECKSUM_DIGITS);
    Coordinates main = plugin.main();
    Path folder = root.resolve(main.artifact() + "-" + main.version() + "-" + checksum);
    if (!isComplete(folder, pins)) {
      fill(folder, pins);
    }
    return new Installed(folder, checksum);
  }

  void removeAllBut(Set<Path> used) throws IOException {
    try (Stream<Path> folders = Files.list(root)) {
      for (Path folder : folders.filter(each -> !used.contains(each)).toList()) {
        FileTrees.delete(folder);
      }
    }
  }

  private List<Pin> pin(Plugin plugin) throws IOException, NotInstalled {
    List<Coordinates> jars = repositories.resolve(plugin);
    List<Path> files = repositories.fetch(jars);
    List<Pin> pins = new ArrayList<>();
    for (int i = 0; i < jars.size(); i++) {
      // After a crash the cache may hold a torn download, which must not be pinned.
      requireJar(jars.get(i), files.get(i));
      pins.add(Pin.of(jars.get(i), files.get(i)));
    }
    lock.pin(plugin, pins);
    return pins;
  }

  private static void requireJar(Coordinates jar, Path file) throws IOException, NotInstalled {
    try {
      new ZipFile(file.toFile()).close();
    } catch (ZipException e) {
      Files.delete(file);
      throw new NotInstalled("the file fetched for " + jar + " is not a jar: " + e.getMessage());
    }
  }

  private static boolean isComplete(Path folder, List<Pin> pins) throws IOException {
    for (Pin pin : pins) {
      if (!pin.holdsFor(place(folder, pin))) {
        return false;
      }
    }
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> !Files.isDirectory(file)).count() == pins.size();
    }
  }

  private void fill(Path folder, List<Pin> pins) throws IOException, NotInstalled {
    List<Path> files = repositories.fetch(pins.stream().map(Pin::jar).toList());
    FileTrees.delete(folder);
    Files.createDirectories(folder.resolve("jars"));
    for (int i = 0; i < pins.size(); i++) {
      Pin pin = pins.get(i);
      Files.copy(checked(pin, files.get(i)), place(folder, pin));
    }
  }

  private Path checked(Pin pin, Path cached) throws IOException, NotInstalled {
    if (pin.holdsFor(cached)) {
      return cached;
    }
    Files.delete(cached);
    Path fresh = repositories.fetch(List.of(pin.jar())).getFirst();
    if (!pin.holdsFor(fresh)) {
      throw new NotInstalled(
          "%s has the SHA-256 %s, but %s pins %s"
              .formatted(pin.jar(), Pin.of(pin.jar(), fresh).sha256(), lock, pin.sha256()));
    }
    return fresh;
  }

  private static Path place(Path folder, Pin pin) {
    return folder.resolve("jars").resolve(pin.jar().fileName());
  }
}
