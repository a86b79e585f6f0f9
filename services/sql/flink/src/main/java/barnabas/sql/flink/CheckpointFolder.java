package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Job;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.util.FileUtils;
import org.apache.flink.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The checkpoint folder of one job, in Flink's layout: `chk-N/_metadata` exists once checkpoint N
/// is complete, and refers to files next to it and in `shared`.
record CheckpointFolder(Path path) {
  static final String METADATA = "_metadata";
  private static final String STAGED = ".staged";
  private static final Pattern FILE_NAME =
      Pattern.compile("(shared|taskowned|chk-\\d{1,18})/[\\w-]+");
  private static final Pattern ID = Pattern.compile("\\w+");
  private static final Pattern CHECKPOINT = Pattern.compile("chk-\\d{1,18}");

  /// The end of a path. The file's name is a random UUID, which no stored row can imitate.
  private static final Pattern STATE_FILE =
      Pattern.compile("/((?:shared|taskowned|chk-\\d{1,18})/[\\p{XDigit}-]{36})\\z");

  /// @throws IllegalArgumentException if the configuration names no folder of this machine
  static CheckpointFolder of(Configuration configuration, String id) {
    String root = configuration.get(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
    if (root == null) {
      throw new IllegalArgumentException(
          "with rest.address, execution.checkpointing.dir must be a folder that both the"
              + " Flink cluster and this machine can access");
    }
    URI uri = new org.apache.flink.core.fs.Path(root).toUri();
    if (uri.getScheme() != null && !uri.getScheme().equals("file")) {
      throw new IllegalArgumentException(
          "execution.checkpointing.dir must be a folder of a mounted file system");
    }
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException("a query id may contain only letters, digits and _");
    }
    return new CheckpointFolder(Path.of(uri.getPath(), id).toAbsolutePath());
  }

  /// As Flink reads it, without escapes.
  String uri() {
    return "file://" + path;
  }

  /// Finds the newest complete checkpoint, and deletes all that it does not need. Only while the
  /// job does not run.
  @Nullable Path tidy() throws IOException {
    Path newest = newest();
    if (newest == null) {
      return null;
    }
    // Shared files have random names, which the metadata has as plain text.
    String metadata = Files.readString(newest.resolve(METADATA), ISO_8859_1);
    for (Path file : list(path.resolve("shared"))) {
      if (Files.isRegularFile(file) && !metadata.contains(name(file))) {
        Files.deleteIfExists(file);
      }
    }
    keepOnly(name(newest));
    return newest;
  }

  /// Points the metadata of a checkpoint at the files in this folder. Flink stores absolute paths,
  /// which lead elsewhere after a move. After a copy, Flink would delete the original's files.
  ///
  /// Flink writes a path as `DataOutput.writeUTF` does, and the metadata has no offsets or
  /// checksum. Only while the job does not run.
  void relocate(Path checkpoint) throws IOException {
    Path file = checkpoint.resolve(METADATA);
    byte[] before = Files.readAllBytes(file);
    String text = new String(before, ISO_8859_1);
    var after = new ByteArrayOutputStream();
    int copied = 0;
    for (int at = text.indexOf("file:", Short.BYTES);
        at >= 0;
        at = text.indexOf("file:", Math.max(at + 1, copied + Short.BYTES))) {
      int end = at + ByteBuffer.wrap(before).getChar(at - Short.BYTES);
      String moved = end <= before.length ? here(text.substring(at, end)) : null;
      if (moved != null) {
        after.write(before, copied, at - Short.BYTES - copied);
        new DataOutputStream(after).writeUTF(moved);
        copied = end;
      }
    }
    after.write(before, copied, before.length - copied);
    if (!Arrays.equals(before, after.toByteArray())) {
      Path staged = checkpoint.resolve(METADATA + STAGED);
      Files.write(staged, after.toByteArray(), CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
      publish(staged);
    }
  }

  /// @return null unless a stored path names a file that this folder has
  private @Nullable String here(String stored) {
    Matcher own = STATE_FILE.matcher(stored);
    return own.find() && Files.isRegularFile(path.resolve(own.group(1)))
        ? new org.apache.flink.core.fs.Path(uri() + "/" + own.group(1)).toString()
        : null;
  }

  /// Opens all files of the newest complete checkpoint, while the job may delete it.
  ///
  /// @return null if there is none, or if it has the name `known`
  @Nullable Opened openNewest(String known) throws IOException {
    for (Path newest = newest(); newest != null && !name(newest).equals(known); newest = newest()) {
      var opened = new Opened(name(newest), new TreeMap<>());
      boolean whole = false;
      try {
        for (Path file : files(newest)) {
          opened.files.put(path.relativize(file).toString(), FileChannel.open(file));
        }
        // Flink deletes no file of a checkpoint until a later one is complete.
        whole = newest.equals(newest());
      } catch (NoSuchFileException e) {
        if (newest.equals(newest())) {
          throw e;
        }
      } finally {
        if (!whole) {
          opened.close();
        }
      }
      if (whole) {
        return opened;
      }
    }
    return null;
  }

  /// Whether a checkpoint's file can have that name, relative to its query's folder.
  static boolean isFileName(String name) {
    return FILE_NAME.matcher(name).matches();
  }

  boolean has(String name, long bytes) {
    File file = path.resolve(name).toFile();
    return file.isFile() && file.length() == bytes;
  }

  /// Writes and syncs a file under a temporary name, for [#publish].
  Path stage(String name, Content content) throws IOException, InterruptedException {
    Path staged = path.resolve(name + STAGED);
    DurableFiles.createFolder(requireNonNull(staged.getParent()).toFile());
    try (var out = new FileOutputStream(staged.toFile())) {
      content.writeTo(out);
      out.getFD().sync();
    }
    return staged;
  }

  /// Gives a staged file its name.
  static void publish(Path staged) throws IOException {
    String name = name(staged);
    Path file = staged.resolveSibling(name.substring(0, name.length() - STAGED.length()));
    Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncName(file.toFile());
  }

  /// Records whether the folder is only a copy of a topic, which the SQL server may discard.
  void markReplicated(boolean replicated) throws IOException {
    Path mark = path.resolve(Job.REPLICATED_MARK);
    if (replicated) {
      DurableFiles.createFolder(path.toFile());
      Files.write(mark, new byte[0]);
      DurableFiles.syncName(mark.toFile());
    } else if (Files.deleteIfExists(mark)) {
      DurableFiles.syncName(mark.toFile());
    }
  }

  /// Deletes all other checkpoints, without their shared files.
  void keepOnly(String checkpoint) throws IOException {
    for (Path other : checkpoints()) {
      if (!name(other).equals(checkpoint)) {
        FileUtils.deleteDirectory(other.toFile());
      }
    }
  }

  void delete() throws IOException {
    FileUtils.deleteDirectory(path.toFile());
  }

  private List<Path> checkpoints() throws IOException {
    return list(path).stream().filter(each -> CHECKPOINT.matcher(name(each)).matches()).toList();
  }

  private @Nullable Path newest() throws IOException {
    return checkpoints().stream()
        .filter(each -> Files.exists(each.resolve(METADATA)))
        .max(Comparator.comparing(each -> Long.valueOf(name(each).substring("chk-".length()))))
        .orElse(null);
  }

  private List<Path> files(Path checkpoint) throws IOException {
    String metadata = Files.readString(checkpoint.resolve(METADATA), ISO_8859_1);
    List<Path> files = new ArrayList<>(List.of(checkpoint.resolve(METADATA)));
    for (Path folder : List.of(checkpoint, path.resolve("shared"), path.resolve("taskowned"))) {
      for (Path file : list(folder)) {
        if (STATE_FILE.matcher(file.toString()).find() && metadata.contains(name(file))) {
          files.add(file);
        }
      }
    }
    return files;
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    } catch (NoSuchFileException _) {
      return List.of();
    }
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  /// Writes the bytes of a file.
  interface Content {
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  /// A complete checkpoint whose files stay readable if they are deleted.
  ///
  /// @param files by name, relative to the query's folder
  record Opened(String name, SortedMap<String, FileChannel> files) implements AutoCloseable {
    Map<String, Long> sizes() throws IOException {
      Map<String, Long> sizes = new TreeMap<>();
      for (Map.Entry<String, FileChannel> file : files.entrySet()) {
        sizes.put(file.getKey(), file.getValue().size());
      }
      return sizes;
    }

    InputStream file(String fileName) {
      return Channels.newInputStream(requireNonNull(files.get(fileName)));
    }

    @Override
    public void close() {
      IOUtils.closeAllQuietly(files.values());
    }
  }
}
