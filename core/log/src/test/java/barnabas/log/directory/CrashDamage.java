package barnabas.log.directory;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogFiles;
import barnabas.log.journal.JournalFormat;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimRandomness;
import barnabas.world.Folder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Corrupts a file between two process runs, by flipping a bit or truncating it, and records in the
/// model what may be missing as a result. Everything else must survive.
final class CrashDamage {

  private static final String SEGMENT = ".log";
  private static final String EXTENTS = ".extents";

  private final CrashRig rig;
  private final SimMedium medium;
  private final SimRandomness random;
  private final CrashCycle.End end;

  /// @param end how the life before the damage ended
  CrashDamage(CrashRig rig, CrashCycle.End end) {
    this.rig = rig;
    this.medium = rig.node.medium(CrashRig.DISK);
    this.random = rig.random;
    this.end = end;
  }

  /// Damages one file: of some kind first, so that each kind has its turn.
  void run() {
    Map<String, List<String>> kinds = new TreeMap<>();
    for (String path : CrashCycle.files(rig)) {
      int dot = path.lastIndexOf('.');
      String kind =
          isOfJournal(path)
              ? JournalFiles.FOLDER
              : dot > path.indexOf('/') + 23 ? path.substring(dot) : name(path);
      kinds.computeIfAbsent(kind, _ -> new ArrayList<>()).add(path);
    }
    if (!kinds.isEmpty()) {
      List<String> names = new ArrayList<>(kinds.keySet());
      names.add(SEGMENT);
      List<String> paths = kinds.getOrDefault(names.get(random.nextInt(names.size())), List.of());
      try {
        if (!paths.isEmpty()) {
          damage(paths.get(random.nextInt(paths.size())));
        }
      } catch (IOException unexpected) {
        throw new UncheckedIOException(unexpected);
      }
    }
  }

  private static String name(String path) {
    return path.substring(path.indexOf('/') + 1);
  }

  private void damage(String path) throws IOException {
    long size = medium.size(path);
    if (size == 0 || path.endsWith(".cleaned") || path.endsWith(".repaired")) {
      return;
    }
    boolean flip = random.chance(70);
    long position = flip ? flipPosition(path, size) : random.upTo(size - 1);
    if (path.equals(JournalFormat.FILE) && position < JournalFormat.HEADS_BYTES) {
      // Two damaged heads are refused: what the journal holds can't be told.
      if (!flip || rig.headDamaged) {
        return;
      }
      rig.headDamaged = true;
    }
    if (isFacts(path) && !flip && owner(path).truncated) {
      // A truncation that no copy tells of is forgotten; the first copy stays.
      position = Math.max(position, Math.min(size, Folder.SECTOR_BYTES));
    }
    rig.scenario.report(
        rig, "%s %s at %d of %d".formatted(flip ? "flip" : "cut", path, position, size));
    note(path, flip);
    if (flip) {
      medium.flipBit(path, position, random.nextInt(8));
    } else {
      medium.cut(path, position);
    }
  }

  /// A segment is hit in a batch's header as often as anywhere.
  private long flipPosition(String path, long size) {
    if (path.endsWith(SEGMENT) && random.chance(50)) {
      List<Long> batches = batchPositions(path);
      if (!batches.isEmpty()) {
        long batch = batches.get(random.nextInt(batches.size()));
        return Math.min(size - 1, batch + random.nextInt(RecordBatch.BEFORE_CRC_BYTES + 4));
      }
    }
    return random.upTo(size - 1);
  }

  private List<Long> batchPositions(String path) {
    CrashLog model = owner(path);
    long base = LogFiles.segmentBase(name(path));
    List<Long> positions = new ArrayList<>();
    long position = 0;
    for (CrashLog.Batch batch : model.from(base)) {
      if (batch.baseOffset() >= base && batch.baseOffset() < endOf(path, model)) {
        positions.add(position);
        position += batch.bytes().length;
      }
    }
    return positions;
  }

  private void note(String damaged, boolean flip) {
    String path = damaged.replace(EXTENTS, SEGMENT);
    boolean unclean = end != CrashCycle.End.STOP;
    if (path.endsWith(SEGMENT)) {
      CrashLog model = owner(path);
      model.harm(LogFiles.segmentBase(name(path)), endOf(path, model));
      model.endMayBeLost |= unclean;
      model.epochsMayDiffer |= unclean && flip;
    } else if (isFacts(path)) {
      owner(path).startMayBeLost |= !flip;
    } else if (path.equals(Checkpoint.NAME)) {
      rig.logs.forEach(model -> model.endMayBeLost |= model.isHarmed());
      if (unclean) {
        // A torn end with a sound batch behind it counts as damaged.
        rig.logs.forEach(model -> model.harm(model.acknowledged, Long.MAX_VALUE));
      }
    } else if (isOfJournal(path) && unclean && rig.powerFails) {
      rig.logs.forEach(model -> model.harm(0, Long.MAX_VALUE));
      rig.logs.forEach(model -> model.endMayBeLost = true);
    } else if (isOfJournal(path)) {
      rig.logs.forEach(model -> harmUnsorted(model, unclean));
    }
  }

  /// The journal has the only copy of the batches that are missing in their segments' files. After
  /// a crash, a file whose extents still exist is trusted only as far as the journal has freed
  /// them.
  private void harmUnsorted(CrashLog model, boolean unclean) {
    for (String path : CrashCycle.files(rig)) {
      if (path.startsWith(model.id.folderName() + '/') && path.endsWith(SEGMENT)) {
        long left =
            unclean && CrashCycle.files(rig).contains(path.replace(SEGMENT, EXTENTS))
                ? 0
                : sizeOf(path);
        long next = endOf(path, model);
        for (CrashLog.Batch batch : model.from(LogFiles.segmentBase(name(path)))) {
          left -= batch.bytes().length;
          if (left < 0 && batch.baseOffset() < next) {
            model.harm(batch.baseOffset(), Long.MAX_VALUE);
            model.endMayBeLost |= unclean;
            return;
          }
        }
      }
    }
  }

  private long sizeOf(String path) {
    try {
      return medium.size(path);
    } catch (IOException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
  }

  private static boolean isOfJournal(String path) {
    return path.startsWith(JournalFiles.FOLDER + '/');
  }

  private static boolean isFacts(String path) {
    return path.endsWith('/' + LogFiles.METADATA);
  }

  private CrashLog owner(String path) {
    for (CrashLog model : rig.logs) {
      if (path.startsWith(model.id.folderName() + '/')) {
        return model;
      }
    }
    throw new IllegalStateException("whose is " + path);
  }

  /// Where the segment behind this one begins; for the last one, where the log ends.
  private long endOf(String path, CrashLog model) {
    long base = LogFiles.segmentBase(name(path));
    List<String> files = medium.list(model.id.folderName());
    // A compacted segment that has got its name covers those that its swap has yet to delete.
    String swapPrefix = name(path).replace(SEGMENT, ".");
    for (String file : files) {
      if (file.startsWith(swapPrefix)
          && file.endsWith(".swap")
          && !files.contains(name(path) + ".cleaned")) {
        return Long.parseLong(file.split("\\.")[1]);
      }
    }
    for (String file : files) {
      if (LogFiles.segmentBase(file) > base) {
        return LogFiles.segmentBase(file);
      }
    }
    return model.batches.isEmpty() ? base : model.batches.getLast().nextOffset();
  }
}
