package barnabas.harness;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Whole folders: packed, unpacked, copied, compared.
public final class Folders {

  private Folders() {}

  /// Packs all files below a folder.
  public static void pack(Path folder, Path archive) throws IOException {
    try (OutputStream file = Files.newOutputStream(archive);
        ZipOutputStream zip = new ZipOutputStream(file)) {
      zip.setLevel(Deflater.BEST_COMPRESSION);
      for (Path each : files(folder)) {
        zip.putNextEntry(new ZipEntry(folder.relativize(each).toString()));
        Files.copy(each, zip);
        zip.closeEntry();
      }
    }
  }

  /// Unpacks what [#pack] or git packed, and returns `folder`.
  public static Path unpack(Path archive, Path folder) throws IOException {
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : zip.stream().filter(each -> !each.isDirectory()).toList()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip.getInputStream(entry), file);
      }
    }
    return folder;
  }

  /// Copies all files below a folder into another one.
  public static void copy(Path from, Path to) throws IOException {
    for (Path file : files(from)) {
      Path copy = to.resolve(from.relativize(file).toString());
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy);
    }
  }

  /// Deletes a folder with all that is in it, if it is there.
  public static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
  }

  /// An empty folder, which is deleted when this JVM exits.
  public static Path temporary() throws IOException {
    Path folder = Files.createTempDirectory("barnabas-test");
    JavaProcess.atTheEnd(() -> discard(folder));
    return folder;
  }

  /// Deletes what it can of a folder in which an exiting process may still change files.
  public static void discard(Path folder) {
    if (!Files.isSymbolicLink(folder) && folder.toFile().list() instanceof String[] names) {
      Stream.of(names).map(folder::resolve).forEach(Folders::discard);
    }
    folder.toFile().delete();
  }

  /// Length and checksum of every file below a folder, by its path. Locks are left out: they come
  /// and go with processes.
  public static SortedMap<String, String> content(Path folder) throws IOException {
    SortedMap<String, String> content = new TreeMap<>();
    for (Path file : files(folder)) {
      if (file.endsWith(".lock")) {
        continue;
      }
      CRC32C crc = new CRC32C();
      byte[] bytes = Files.readAllBytes(file);
      crc.update(bytes);
      content.put(
          folder.relativize(file).toString(),
          "%d bytes, CRC-32C %08x".formatted(bytes.length, crc.getValue()));
    }
    return content;
  }

  /// The paths of files that came, went or changed between two contents.
  public static List<String> changes(
      SortedMap<String, String> before, SortedMap<String, String> after) {
    TreeSet<String> all = new TreeSet<>(before.keySet());
    all.addAll(after.keySet());
    return all.stream().filter(path -> !Objects.equals(before.get(path), after.get(path))).toList();
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
