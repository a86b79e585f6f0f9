import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// A step of `packaging/package`: rewrites the jars below a folder without compression, and without
/// the native libraries of other platforms.
///
/// Arguments: a pattern for the names of the native libraries to keep, and the folder.
final class ShrinkJars {
  private static final String NATIVE = ".*\\.(so|dll|dylib|jnilib)";

  public static void main(String[] arguments) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(arguments[1]))) {
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
        shrink(jar, arguments[0]);
      }
    }
  }

  private static void shrink(Path jar, String kept) throws IOException {
    Path copy = jar.resolveSibling(jar.getFileName() + ".new");
    try (var in = new ZipFile(jar.toFile());
        var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
      for (ZipEntry entry : Collections.list(in.entries())) {
        if (!entry.getName().matches(NATIVE) || entry.getName().matches(kept)) {
          var stored = new ZipEntry(entry);
          stored.setMethod(ZipEntry.STORED);
          stored.setCompressedSize(entry.getSize());
          out.putNextEntry(stored);
          in.getInputStream(entry).transferTo(out);
        }
      }
    }
    Files.move(copy, jar, StandardCopyOption.REPLACE_EXISTING);
  }
}
