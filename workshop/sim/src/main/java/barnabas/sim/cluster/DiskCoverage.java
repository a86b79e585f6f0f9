package barnabas.sim.cluster;

import barnabas.log.file.JournalFiles;
import barnabas.log.file.SummaryFile;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.CoveragePoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Counts the situations that a simulation must reach (coverage points), such as a segment roll or
/// a journal replay, by watching the operations on one disk. It leaves fault injection to the
/// [DiskFaults] that it wraps. Owned by its machine.
final class DiskCoverage implements DiskFaults {

  private static final Pattern LOG_FOLDER = Pattern.compile(".*\\.\\d+");
  private static final String JOURNAL = JournalFiles.FOLDER + "/";
  private static final String EXTENTS = ".extents";

  private static final int GROUP_MAGIC = 0x424A_4752;
  private static final int HEADER_BYTES = 64;
  private static final int FRAME_FLAGS_AT = 60;

  private final SimWorld world;
  private final SimMedium medium;
  private final DiskFaults faults;
  private Runnable onCut = () -> {};
  private boolean serves;
  private boolean replayed;
  private boolean installed;
  private @Nullable Operation lastGroup;

  DiskCoverage(SimWorld world, SimMedium medium, DiskFaults faults) {
    this.world = world;
    this.medium = medium;
    this.faults = faults;
  }

  /// A process begins on this disk.
  void starts(boolean stoppedCleanly) {
    serves = false;
    replayed = false;
    installed = false;
    lastGroup = null;
    List<String> names = medium.list("");
    if (names.stream()
        .filter(name -> LOG_FOLDER.matcher(name).matches() && medium.isFolder(name))
        .flatMap(name -> medium.list(name).stream())
        .anyMatch(name -> name.endsWith(EXTENTS))) {
      count(CoveragePoint.START_WITH_BACKLOG);
    }
    if (names.stream().anyMatch(name -> LOG_FOLDER.matcher(name).matches()) && !stoppedCleanly) {
      count(
          names.contains("checkpoint")
              ? CoveragePoint.START_WITH_CHECKPOINT
              : CoveragePoint.START_WITHOUT_CHECKPOINT);
    }
  }

  void onCut(Runnable observer) {
    onCut = observer;
  }

  /// The process has started serving requests.
  void serves() {
    serves = true;
  }

  @Override
  public Fault at(Operation operation) {
    see(operation);
    Fault fault = faults.at(operation);
    if (fault instanceof Fails) {
      if (operation.kind() == Kind.SYNC) {
        count(CoveragePoint.SYNC_FAILED);
      } else if (operation.kind() == Kind.WRITE || operation.kind() == Kind.DURABLE_WRITE) {
        count(CoveragePoint.WRITE_FAILED);
      }
    }
    return fault;
  }

  private void see(Operation operation) {
    if (operation.path().startsWith(JOURNAL)) {
      seeJournal(operation);
    } else if (serves && operation.kind() == Kind.WRITE && operation.path().endsWith(EXTENTS)) {
      count(CoveragePoint.EXTENTS_STORED);
    } else if (operation.path().equals(SummaryFile.SMALL_LOGS)) {
      seeSmallLogs(operation.kind());
    } else if (serves && operation.kind() == Kind.READ && operation.path().endsWith("/facts")) {
      count(CoveragePoint.LOG_LOADED);
    } else if (operation.path().endsWith(".log") && !operation.path().startsWith("metadata/")) {
      seeSegment(operation);
    } else if (operation.path().endsWith(".log.cleaned")) {
      seeCompaction(operation.kind());
    } else if (!installed
        && operation.kind() == Kind.READ
        && operation.path().endsWith(".snapshot")) {
      installed = true;
      count(CoveragePoint.START_WITH_SNAPSHOT);
    } else if (operation.kind() == Kind.RENAME && LOG_FOLDER.matcher(operation.path()).matches()) {
      count(CoveragePoint.LOG_DELETED);
    }
  }

  private void seeJournal(Operation operation) {
    if (!serves) {
      return;
    }
    switch (operation.kind()) {
      case READ -> count(CoveragePoint.JOURNAL_READ);
      case RENAME -> count(CoveragePoint.JOURNAL_FILE_REUSED);
      case DURABLE_WRITE -> {
        if (lastGroup != null && medium.exists(lastGroup.path())) {
          seeGroup(lastGroup);
        }
        lastGroup = operation;
      }
      default -> {}
    }
  }

  /// Counts the coverage points that a written group shows in its header and first frame (see
  /// docs/format/journal.md).
  private void seeGroup(Operation write) {
    ByteBuffer group;
    try {
      group = medium.bytes(write.path(), write.position(), 2 * HEADER_BYTES);
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
    if (group.limit() < 2 * HEADER_BYTES || group.getInt(0) != GROUP_MAGIC) {
      return;
    }
    if (group.getLong(40) > 0) {
      count(CoveragePoint.JOURNAL_OVERLAPPED);
    }
    if (group.get(HEADER_BYTES + FRAME_FLAGS_AT) != 0) {
      count(CoveragePoint.APPEND_IN_FRAMES);
    }
  }

  private void seeSmallLogs(Kind kind) {
    if (kind == Kind.READ && serves) {
      count(CoveragePoint.SMALL_LOG_LOADED);
    } else if (kind == Kind.WRITE && !serves) {
      count(CoveragePoint.SMALL_LOG_REPLAYED);
    }
  }

  private void seeCompaction(Kind kind) {
    if (kind == Kind.RENAME && serves) {
      count(CoveragePoint.SEGMENTS_COMPACTED);
    } else if ((kind == Kind.RENAME || kind == Kind.DELETE) && !serves) {
      count(CoveragePoint.COMPACTION_CUT_SHORT);
    }
  }

  private void seeSegment(Operation operation) {
    switch (operation.kind()) {
      case OPEN -> {
        if (serves && !medium.exists(operation.path())) {
          count(CoveragePoint.SEGMENT_ROLLED);
        }
      }
      case WRITE -> {
        if (isBeingCreated(operation.path())) {
          count(CoveragePoint.SMALL_LOG_PROMOTED);
        } else if (!serves && !replayed) {
          replayed = true;
          count(CoveragePoint.JOURNAL_REPLAYED);
        } else if (serves && medium.exists(operation.path().replaceFirst("\\.log$", EXTENTS))) {
          count(CoveragePoint.EXTENTS_SORTED);
        }
      }
      case RESIZE -> {
        if (serves) {
          onCut.run();
        } else if (operation.position() < size(operation.path())) {
          count(CoveragePoint.TORN_END_CUT);
        }
      }
      case DELETE -> {
        if (serves) {
          count(CoveragePoint.SEGMENT_DELETED);
        }
      }
      default -> {}
    }
  }

  /// Whether a segment's folder has no `facts` yet, and is not the copy of a move.
  private boolean isBeingCreated(String segment) {
    String folder = segment.substring(0, Math.max(0, segment.indexOf('/')));
    return LOG_FOLDER.matcher(folder).matches() && !medium.exists(folder + "/facts");
  }

  private long size(String path) {
    try {
      return medium.size(path);
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  private void count(CoveragePoint seen) {
    world.count(seen.description());
  }
}
