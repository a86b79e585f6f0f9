package barnabas.broker;

import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimRandomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The ways in which a file of a stopped node is damaged.
enum FileDamage {
  FLIPPED_BIT,
  ZEROED_SECTOR,
  CUT_END,
  MISSING,
  OLDER_COPY;

  /// The kind of the log directory itself.
  static final String DIRECTORY = "/";

  private static final int SECTOR_BYTES = 4096;

  /// The paths of a disk's files and folders by their kind, which is the path without ids and
  /// offsets. The kind of a folder ends with a slash.
  static SortedMap<String, List<String>> byKind(SimMedium disk) {
    SortedMap<String, List<String>> kinds = new TreeMap<>();
    collect(disk, "", kinds);
    return kinds;
  }

  private static void collect(SimMedium disk, String folder, Map<String, List<String>> kinds) {
    for (String name : disk.list(folder)) {
      String path = folder.isEmpty() ? name : folder + "/" + name;
      String kind = kindOf(path);
      kinds
          .computeIfAbsent(disk.isFolder(path) ? kind + "/" : kind, _ -> new ArrayList<>())
          .add(path);
      if (disk.isFolder(path)) {
        collect(disk, path, kinds);
      }
    }
  }

  static String kindOf(String path) {
    return path.replaceAll("^[\\w-]{22}\\.\\d+", "LOG").replaceAll("\\d{20}", "N");
  }

  boolean appliesTo(String kind) {
    return !kind.endsWith("/") || this == MISSING || this == OLDER_COPY;
  }

  /// Damages one file of a kind in each folder: often the newest, and often near its end.
  void apply(SimMedium disk, String kind, List<SimMedium.Image> older, SimRandomness random)
      throws IOException {
    if (kind.equals(DIRECTORY)) {
      disk.become(
          this == MISSING ? SimMedium.Image.EMPTY : older.get(random.nextInt(older.size())));
      return;
    }
    Map<String, String> chosen = new TreeMap<>();
    for (String path : byKind(disk).get(kind)) {
      chosen.merge(path.split("/", -1)[0], path, (one, next) -> random.chance(60) ? next : one);
    }
    for (String path : chosen.values()) {
      switch (this) {
        case MISSING -> disk.revert(path, SimMedium.Image.EMPTY);
        case OLDER_COPY -> disk.revert(path, older.get(random.nextInt(older.size())));
        case FLIPPED_BIT, ZEROED_SECTOR, CUT_END -> change(disk, path, random);
      }
    }
  }

  private void change(SimMedium disk, String path, SimRandomness random) throws IOException {
    ByteBuffer bytes = disk.bytes(path);
    int[] used = IntStream.range(0, bytes.limit()).filter(at -> bytes.get(at) != 0).toArray();
    if (used.length == 0) {
      return;
    }
    int at =
        used[
            used.length
                - 1
                - random.nextInt(random.chance(50) ? Math.min(60, used.length) : used.length)];
    int sector = at & -SECTOR_BYTES;
    if (this == FLIPPED_BIT) {
      disk.flipBit(path, at, random.nextInt(8));
    } else if (this == ZEROED_SECTOR) {
      disk.overwrite(path, sector, new byte[Math.min(SECTOR_BYTES, bytes.limit() - sector)]);
    } else {
      disk.cut(path, random.chance(50) ? at : sector);
    }
  }
}
