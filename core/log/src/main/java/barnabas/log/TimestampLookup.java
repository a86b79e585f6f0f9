package barnabas.log;

import barnabas.log.file.EpochHistory;
import barnabas.log.readiness.Need;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;

/// One lookup of an offset by timestamp: loads and flushes the log, and runs a [TimestampSearch].
/// Used on the log's loop.
///
/// @param limitOffset records at or after this offset are ignored
record TimestampLookup(
    PartitionLog log,
    TimestampSearch.Kind kind,
    long timestampMs,
    long limitOffset,
    Outcome<PartitionLog.Found> outcome) {
  private static final PartitionLog.Found NONE = new PartitionLog.Found(-1, -1, EpochHistory.NONE);

  void run() {
    LogResidency residency = log.residency();
    if (log.isRefused(outcome)) {
      return;
    }
    if (log.sizeBytes() == 0) {
      outcome.done(NONE);
    } else {
      log.whenReady(
          Need.READ,
          () -> search(residency),
          refusal -> outcome.failed(new IOException(refusal.reason())));
    }
  }

  private void search(LogResidency residency) {
    long readable = Math.min(limitOffset, log.writtenOffset());
    if (residency.content() instanceof SmallLog small) {
      ByteBuffer batches = small.batches();
      residency
          .environment()
          .run(
              ~log.id().lane(),
              _ -> TimestampSearch.inMemory(log.id(), batches, kind, timestampMs, readable),
              Outcome.of(hit -> found(hit, small.epochs()), outcome::failed));
      return;
    }
    SegmentedLog files = log.segmented();
    files.queue().flush(() -> searchFiles(files, readable), outcome);
  }

  private void searchFiles(SegmentedLog files, long readable) {
    if (log.isRefused(outcome)) {
      return;
    }
    Segments segments = files.segments();
    segments.runByName(
        () -> {
          long limit = Math.min(readable, log.writtenOffset());
          return Disk.Priority.BACKGROUND.of(
              TimestampSearch.of(
                      log.id(), segments.list(), kind, timestampMs, log.startOffset(), limit)
                  ::run);
        },
        Outcome.of(
            hit -> {
              if (hit.damagedOffset() < files.state().listener().uploadedOffset()) {
                reportDamage(hit.damagedOffset());
              } else {
                found(hit, files.state().epochs());
              }
            },
            outcome::failed));
  }

  /// The read confirms the damage. Then the local copy is deleted, and a retry searches the store.
  private void reportDamage(long offset) {
    log.suspect(offset);
    log.read(
        offset,
        1,
        log.writtenOffset(),
        true,
        result -> {
          if (result instanceof ReadResult.Batches batches) {
            batches.payload().release();
          }
          outcome.failed(new IOException("the batch at offset " + offset + " is damaged"));
        });
  }

  private void found(TimestampSearch.Hit hit, EpochHistory epochs) {
    outcome.done(
        hit.offset() < 0
            ? NONE
            : new PartitionLog.Found(
                hit.timestampMs(), hit.offset(), epochs.epochAt(hit.offset())));
  }
}
