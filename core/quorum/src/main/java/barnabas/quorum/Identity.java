package barnabas.quorum;

import barnabas.wire.Uuid;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster, node and directory id of a log directory: a small text file at its root, written at
/// the first startup and checked at every later one, so that a node never uses another node's disk.
///
/// ```
/// version=1
/// cluster.id=MkU3OEVBNTcwNTJENDM2Qk
/// node.id=1
/// directory.id=Zx0pVq7mTnS8y5wT3c6eRg
/// checksum=1a2b3c4d
/// ```
///
/// The checksum is CRC-32C of the lines above it.
///
/// @param clusterId any single line, as in Kafka; generated ids are 22 characters of base64
/// @param directoryId unique to each log directory
public record Identity(String clusterId, int nodeId, Uuid directoryId) {

  /// The name of the file.
  public static final String FILE = "barnabas.identity";

  /// The advice for a file that is damaged or missing.
  static final String REMEDY =
      "put a copy of that file back or, if other nodes have all records, empty this log directory";

  /// The equivalent file in an Apache Kafka log directory.
  public static final String KAFKA_FILE = "meta.properties";

  private static final String REHEARSAL_SUFFIX = "-rehearsal";
  private static final int FILE_BYTES_MAX = 4096;
  private static final CheckedLines LINES =
      new CheckedLines(FILE, "cluster.id", "node.id", "directory.id");

  /// The expected owner of the directory.
  ///
  /// @param clusterId null to accept any cluster
  public record Wanted(@Nullable String clusterId, int nodeId) {
    public Wanted {
      if (clusterId != null && !legalClusterId(clusterId)) {
        throw new IllegalArgumentException("invalid cluster id '" + clusterId + "'");
      }
    }
  }

  /// The ids to assign to a directory that has no identity yet.
  public record Fresh(String clusterId, Uuid directoryId) {
    /// Generates both ids randomly.
    public static Fresh draw(Randomness randomness) {
      return new Fresh(drawId(randomness).toString(), drawId(randomness));
    }
  }

  /// Generates an id that Kafka's tools accept: not a reserved one, and not starting with `-`,
  /// which a command line would parse as an option.
  public static Uuid drawId(Randomness randomness) {
    while (true) {
      Uuid id = Uuid.random(randomness.nextLong(), randomness.nextLong());
      if (id.isUsable()) {
        return id;
      }
    }
  }

  /// Whether a string is a valid cluster id.
  public static boolean legalClusterId(String clusterId) {
    return clusterId.matches("\\P{Cntrl}{1,200}") && clusterId.strip().equals(clusterId);
  }

  /// Reads the identity of any node's directory; null if it has none. For use inside a disk task.
  public static @Nullable Identity read(Folder folder) throws IOException {
    return folder.exists(FILE) ? parse(readText(folder)) : null;
  }

  /// Reads and checks the identity of a directory; returns null if it has none yet. For use inside
  /// a disk task.
  ///
  /// @throws DamagedException if the directory belongs to another node or cluster, or the file is
  ///   corrupt
  public static @Nullable Identity read(Folder folder, Wanted wanted) throws IOException {
    if (!folder.exists(FILE)) {
      if (folder.exists(KAFKA_FILE)) {
        throw new DamagedException(
            "this log directory belongs to Apache Kafka ("
                + KAFKA_FILE
                + " exists); choose another one");
      }
      return null;
    }
    Identity found = parse(readText(folder));
    if (found.nodeId != wanted.nodeId()) {
      throw new DamagedException(
          "this log directory belongs to node %d, but node.id is %d"
              .formatted(found.nodeId, wanted.nodeId()));
    }
    if (wanted.clusterId() != null && !found.isOf(wanted.clusterId())) {
      throw new DamagedException(
          "this log directory belongs to cluster %s, not to %s"
              .formatted(found.clusterId, wanted.clusterId()));
    }
    return found;
  }

  /// Barnabas 0.1 stored an id in base64 with its spare last bits cleared: `…Qk` became `…Qg`.
  private boolean isOf(String wanted) {
    if (wanted.equals(clusterId)) {
      return true;
    }
    try {
      return Uuid.parse(wanted).toString().equals(clusterId);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Reads the identity of a directory, or assigns it one. For use inside a disk task.
  public static Identity claim(Folder folder, Wanted wanted, Fresh fresh) throws IOException {
    Identity found = read(folder, wanted);
    if (found != null) {
      return found;
    }
    String clusterId = wanted.clusterId() == null ? fresh.clusterId() : wanted.clusterId();
    Identity made = new Identity(clusterId, wanted.nodeId(), fresh.directoryId());
    StoredFiles.replace(folder, FILE, made.text());
    return made;
  }

  /// Gives a copy of a log directory another cluster id, so that its node and the original cluster
  /// refuse each other. All copies of a cluster get the same id. For use inside a disk task.
  public static Identity detachForRehearsal(Folder folder) throws IOException {
    Identity found = parse(readText(folder));
    if (isRehearsal(found.clusterId)) {
      return found;
    }
    var detached =
        new Identity(found.clusterId + REHEARSAL_SUFFIX, found.nodeId, found.directoryId);
    StoredFiles.replace(folder, FILE, detached.text());
    return detached;
  }

  /// Whether a cluster id is one that [#detachForRehearsal] gives.
  public static boolean isRehearsal(String clusterId) {
    return clusterId.endsWith(REHEARSAL_SUFFIX);
  }

  private static String readText(Folder folder) throws IOException {
    DiskFile file = folder.open(FILE);
    ByteBuffer bytes = StoredFiles.readAll(file, FILE_BYTES_MAX);
    file.close();
    return StandardCharsets.UTF_8.decode(bytes).toString();
  }

  private String text() {
    return LINES.text(List.of(), clusterId, nodeId, directoryId);
  }

  private static Identity parse(String text) throws IOException {
    CheckedLines.Content found = LINES.read(text);
    if (found == null) {
      throw new DamagedException(FILE + " is damaged; " + REMEDY);
    }
    List<String> values = found.values();
    return new Identity(values.get(0), Integer.parseInt(values.get(1)), Uuid.parse(values.get(2)));
  }

  /// Throws if the file has an unsupported version.
  static void checkVersion(Folder folder) throws IOException {
    if (folder.exists(FILE)) {
      LINES.read(readText(folder));
    }
  }
}
