package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.RecoveryPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// One combination of the inputs of [RecoveryDecision].
///
/// All cases describe the same log. In generation 1 the log had offsets up to 900. A truncation at
/// 200 began generation 2. Since then, the start offset has moved to 110, compaction has moved the
/// cut to 300, and the log has grown to 700, with a segment for each 100 offsets. The cases with
/// [Facts#EMPTIED] have another history: generation 2 began when the log was emptied and restarted
/// at offset 400.
record RecoveryCase(
    Facts facts, Entry checkpoint, Entry slot, boolean cleanStop, long journalEnd, Listing files) {
  static final long JOURNAL_END = 650;

  enum Facts {
    VALID(2, 110, RecoveryPoint.start(300)),
    ONE_COPY_DAMAGED(2, 110, RecoveryPoint.start(300)),
    /// An older copy of `facts`, from before the start offset and the cut moved.
    EARLIER_START(2, 0, RecoveryPoint.start(200)),
    EARLIER_GENERATION(1, 0, RecoveryPoint.start(0)),
    EMPTIED(2, 400, RecoveryPoint.start(400)),
    DAMAGED,
    MISSING;

    @SuppressWarnings("ImmutableEnumChecker") // Its list of tags is empty.
    final @Nullable LogMetadata content;

    Facts(int generation, long startOffset, RecoveryPoint cut) {
      content = new LogMetadata(generation, startOffset, 7, cut);
    }

    Facts() {
      content = null;
    }
  }

  enum Entry {
    VALID(2, 110, 550, 560, true),
    /// An entry that was written after [#VALID], when all producers had expired.
    LATER(2, 110, 620, 620, false),
    BEFORE_CUT(2, 0, 250, 260, true),
    EARLIER_GENERATION(1, 0, 850, 900, true),
    DAMAGED,
    MISSING;

    @SuppressWarnings("ImmutableEnumChecker") // Its list of tags is empty.
    final Checkpoint.@Nullable Entry content;

    Entry(int generation, long startOffset, long offset, long durableEnd, boolean hasProducers) {
      var point = new RecoveryPoint(offset - offset % 100, 4_000, offset);
      content =
          new Checkpoint.Entry(generation, startOffset, point, hasProducers)
              .withDurableEnd(durableEnd);
    }

    Entry() {
      content = null;
    }
  }

  enum Listing {
    WHOLE(100, 600),
    /// The deletion of segment 0 was interrupted, and so were other changes.
    LEFTOVERS(0, 600, "epochs.unfinished", LogFiles.blocksName(700), LogFiles.producersName(690)),
    FIRST_LOST(200, 600),
    LAST_LOST(100, 400),
    /// Segment 450 has left its index.
    ONE_LOST(100, 600, LogFiles.blocksName(450)),
    ONLY_LAST(600, 600),
    NO_SEGMENT(0, -100),
    /// Segments from offset 400 on. If the log was emptied at 400, these segments have the records
    /// that were appended afterwards.
    FROM_400(400, 600),
    /// Segments from offset 500 on. If the log was emptied at 400, they are either left over from
    /// before, or they are new and the segment at 400 is lost.
    FROM_500(500, 600),
    FROM_500_WITH_MARKER(500, 600, LogRestart.MARKER),
    WHOLE_WITH_MARKER(100, 600, LogRestart.MARKER);

    @SuppressWarnings("ImmutableEnumChecker") // Only the constructor changes it.
    final List<String> names = new ArrayList<>();

    Listing(long firstBase, long lastBase, String... others) {
      LongStream.iterate(firstBase, base -> base <= lastBase, base -> base + 100)
          .forEach(base -> names.add(LogFiles.segmentName(base)));
      names.addAll(List.of(others));
    }
  }

  static List<RecoveryCase> all() {
    List<RecoveryCase> all = new ArrayList<>();
    for (Facts facts : Facts.values()) {
      for (Entry checkpoint : Entry.values()) {
        for (Entry slot : Entry.values()) {
          for (Listing files : Listing.values()) {
            all.add(new RecoveryCase(facts, checkpoint, slot, true, 0, files));
            all.add(new RecoveryCase(facts, checkpoint, slot, false, 0, files));
            all.add(new RecoveryCase(facts, checkpoint, slot, false, JOURNAL_END, files));
          }
        }
      }
    }
    return all;
  }

  LogEvidence evidence() {
    List<String> names = new ArrayList<>(files.names);
    if (facts != Facts.MISSING) {
      names.add(LogFiles.METADATA);
    }
    LogMetadata.Stored stored =
        facts.content == null
            ? null
            : new LogMetadata.Stored(facts.content, facts != Facts.ONE_COPY_DAMAGED);
    return new LogEvidence(
        new LogSources(stored, checkpoint.content, slot.content),
        new LogEvidence.Directory(cleanStop, checkpoint == Entry.DAMAGED, slot == Entry.DAMAGED),
        new LogEvidence.Journal(journalEnd, List.of()),
        LogListing.of(names));
  }
}
