package barnabas.sim.fault;

import barnabas.sim.cluster.StoredSlots;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// Flips bits in the files of a simulated disk while no process uses it. Each instance is used
/// once.
final class BitFlipper {
  /// Files that recovery rebuilds from other files. No guarantee may depend on them.
  static final Pattern REBUILDABLE =
      Pattern.compile(
          "checkpoint|summaries|[^/]{22}\\.\\d+/(epochs|.*\\.blocks|.*\\.producers|.*\\.aborted)");

  /// A partition's folder is named by the topic's id and the partition's number, a segment by its
  /// first offset.
  static final Pattern SEGMENTS = Pattern.compile("[^/]{22}\\.(\\d+)/(\\d+)\\.log");

  static final Pattern METADATA = Pattern.compile("metadata/\\d+\\.(log|snapshot)");

  static final Pattern JOURNAL_FILES = Pattern.compile("journal/\\d+");

  private static final Pattern EXTENTS = Pattern.compile("[^/]{22}\\.\\d+/\\d+\\.extents");

  /// The files without which unsorted records can't be found.
  private static final Pattern JOURNAL_PARTS =
      Pattern.compile("journal\\.ring|" + JOURNAL_FILES + "|" + EXTENTS);

  private static final int RECENT_GROUPS = 8;

  private final SimMedium medium;
  private final SimRandomness random;

  BitFlipper(SimMedium medium, SimRandomness random) {
    this.medium = medium;
    this.random = random;
  }

  /// Flips this many bits anywhere in files of some kind.
  void flipAnywhere(Pattern kind, int bits) {
    List<String> files = files(kind);
    for (int left = bits; left > 0 && !files.isEmpty(); left--) {
      String path = files.get(random.nextInt(files.size()));
      long size = bytes(path).limit();
      if (size > 0) {
        flip(path, random.upTo(size - 1));
      }
    }
  }

  /// Deletes the journal's headers, one of its files or a segment's extents, or flips a bit in one
  /// of its last groups or in an extent.
  ///
  /// @return false if there was nothing to damage
  boolean damageJournal(Event.JournalDamage damage) {
    if (damage == Event.JournalDamage.WHOLE_FILE) {
      return loseOneOf(files(JOURNAL_PARTS));
    }
    if (damage == Event.JournalDamage.EXTENT) {
      flipAnywhere(EXTENTS, 1);
      return !files(EXTENTS).isEmpty();
    }
    List<JournalCopies.Group> groups =
        files(JOURNAL_FILES).stream()
            .flatMap(path -> JournalCopies.groups(path, bytes(path)).stream())
            .sorted(Comparator.comparingLong(JournalCopies.Group::number).reversed())
            .toList();
    if (groups.isEmpty()) {
      return false;
    }
    JournalCopies.Group group =
        groups.get(
            damage == Event.JournalDamage.LAST_GROUP
                ? 0
                : random.nextInt(Math.min(groups.size(), RECENT_GROUPS)));
    flip(group.path(), (long) group.position() + random.nextInt(group.bytes()));
    return true;
  }

  private boolean loseOneOf(List<String> paths) {
    if (paths.isEmpty()) {
      return false;
    }
    try {
      medium.lose(paths.get(random.nextInt(paths.size())));
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
    return true;
  }

  StoredSlots slots() {
    return StoredSlots.of(medium);
  }

  /// Flips a bit of one byte.
  void flip(String path, long position) {
    flip(path, position, random.nextInt(8));
  }

  void flip(String path, long position, int bit) {
    try {
      medium.flipBit(path, position, bit);
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  ByteBuffer bytes(String path) {
    try {
      return medium.bytes(path);
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  /// The paths of files of some kind, sorted.
  List<String> files(Pattern kind) {
    List<String> files = new ArrayList<>();
    for (String name : medium.list("")) {
      if (medium.isFolder(name)) {
        medium.list(name).forEach(inner -> files.add(name + "/" + inner));
      } else {
        files.add(name);
      }
    }
    files.removeIf(path -> !kind.matcher(path).matches());
    return files;
  }
}
