package barnabas.prelink;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Replaces a jar's lambdas with ordinary classes ([Prelinker]), in place, and makes it run on an
/// earlier Java release. Arguments: `JAR CLASSPATH RELEASE [LAMBDAS]`, where the class path holds
/// the supertypes of the jar's classes, and `false` as the last keeps the lambdas. A jar that is
/// already prelinked stays unchanged.
public final class Main {
  private static final String CLASS = ".class";

  /// Fixed, so that equal classes make equal jars. For 1 January 1980, each entry would get an
  /// extra field.
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(1980, 2, 1, 0, 0);

  private Main() {}

  /// Runs it.
  public static void main(String[] args) throws IOException {
    if (args.length != 3 && args.length != 4) {
      throw new IllegalArgumentException("usage: JAR CLASSPATH RELEASE [LAMBDAS]");
    }
    Path jar = Path.of(args[0]);
    Map<String, byte[]> entries = read(jar);
    Map<String, byte[]> classes = new TreeMap<>();
    entries.forEach(
        (name, bytes) -> {
          if (name.endsWith(CLASS) && !name.startsWith("META-INF/")) {
            classes.put(name.substring(0, name.length() - CLASS.length()), bytes);
          }
        });
    boolean lambdas = args.length == 3 || Boolean.parseBoolean(args[3]);
    Prelinker.Linked linked;
    try (var library =
        new URLClassLoader(urls(args[0] + File.pathSeparator + args[1]), platform())) {
      linked = new Prelinker(classFile(library)).link(lambdas ? classes : Map.of());
    }
    classes.putAll(linked.classes());
    if (!mark(classes, Integer.parseInt(args[2])) && linked.replaced() == 0) {
      return;
    }
    classes.forEach((name, bytes) -> entries.put(name + CLASS, bytes));
    write(jar, entries);
    System.out.printf(
        "%s: %d call sites linked, %d classes generated%n",
        jar.getFileName(), linked.replaced(), linked.made());
  }

  /// Marks all classes for a release.
  ///
  /// @return whether one of them was for a later one
  /// @throws IllegalStateException if they use APIs that the release's JDK lacks
  private static boolean mark(Map<String, byte[]> classes, int number) throws IOException {
    var release = new EarlierRelease(number);
    boolean changed = false;
    for (Map.Entry<String, byte[]> each : classes.entrySet()) {
      byte[] marked = release.marked(each.getValue());
      if (marked != each.getValue()) {
        Set<String> missing = release.missing(marked);
        if (!missing.isEmpty()) {
          throw new IllegalStateException(
              "%s uses APIs that Java %d lacks: %s".formatted(each.getKey(), number, missing));
        }
        each.setValue(marked);
        changed = true;
      }
    }
    return changed;
  }

  /// Where code branches, its types are merged, for which the classes above them have to be known.
  /// Constants that only the replaced call sites had are not taken over.
  private static ClassFile classFile(ClassLoader library) {
    return ClassFile.of(
        ClassFile.ConstantPoolSharingOption.NEW_POOL,
        ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(library)
                .orElse(ClassHierarchyResolver.ofClassLoading(platform()))));
  }

  private static ClassLoader platform() {
    return ClassLoader.getPlatformClassLoader();
  }

  private static URL[] urls(String classPath) throws MalformedURLException {
    List<URL> urls = new ArrayList<>();
    for (String each : classPath.split(File.pathSeparator, -1)) {
      URI place = Path.of(each).toUri();
      urls.add(place.toURL());
    }
    return urls.toArray(URL[]::new);
  }

  /// In the jar's order, since its manifest has to stay where it is.
  private static Map<String, byte[]> read(Path path) throws IOException {
    Map<String, byte[]> entries = new LinkedHashMap<>();
    try (var jar = new JarFile(path.toFile())) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        entries.put(entry.getName(), jar.getInputStream(entry).readAllBytes());
      }
    }
    return entries;
  }

  private static void write(Path path, Map<String, byte[]> entries) throws IOException {
    Path fresh = path.resolveSibling(path.getFileName() + ".linked");
    try (var trial = new ZipOutputStream(OutputStream.nullOutputStream());
        var jar = new ZipOutputStream(Files.newOutputStream(fresh))) {
      for (Map.Entry<String, byte[]> each : entries.entrySet()) {
        // An entry whose sizes are known beforehand needs no data descriptor.
        ZipEntry measured = entry(each.getKey());
        write(trial, measured, each.getValue());
        ZipEntry entry = entry(each.getKey());
        entry.setSize(measured.getSize());
        entry.setCompressedSize(measured.getCompressedSize());
        entry.setCrc(measured.getCrc());
        write(jar, entry, each.getValue());
      }
    }
    Files.move(fresh, path, StandardCopyOption.REPLACE_EXISTING);
  }

  private static ZipEntry entry(String name) {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(ENTRY_TIME);
    return entry;
  }

  private static void write(ZipOutputStream jar, ZipEntry entry, byte[] bytes) throws IOException {
    jar.putNextEntry(entry);
    jar.write(bytes);
    jar.closeEntry();
  }
}
