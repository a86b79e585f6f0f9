package barnabas.replica.tier;

import barnabas.log.ReadResult;
import barnabas.log.TierAccess;
import barnabas.log.file.BytesFile;
import barnabas.log.producer.AbortedTransaction;
import barnabas.replica.common.Tiers;
import barnabas.replica.remote.ObjectContent;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Refusal;
import barnabas.world.FileSlice;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Selects the local batches of the next object, and keeps their files readable until it is
/// released. Owned by the partition's loop.
final class UploadRange {
  /// An object ends early at this many blocks and aborted transactions, which bounds its footer.
  private static final int ENTRIES_MAX = 8_192;

  private static final int FILES_MAX = 64;

  private static final int READ_AHEAD_BYTES = 8 << 20;

  private final TierContext context;
  private final RemoteStorage.Pool pool;
  private final Tiers tiers;
  private final TierAccess log;
  private final long baseOffset;
  private final long limitOffset;
  private final List<ObjectContent.Block> blocks = new ArrayList<>();
  private final Set<AbortedTransaction> aborted = new LinkedHashSet<>();
  private final List<FileSlice> slices = new ArrayList<>();
  private final Set<String> files = new HashSet<>();
  private long bytesLeft;

  /// The selected bytes that may follow before the next read-ahead.
  private long readAheadLeft;

  UploadRange(
      TierContext context,
      RemoteStorage.Pool pool,
      Tiers tiers,
      long baseOffset,
      long limitOffset) {
    this.tiers = tiers;
    this.context = context;
    this.pool = pool;
    this.log = new TierAccess(tiers.log());
    this.baseOffset = baseOffset;
    this.limitOffset = limitOffset;
    this.bytesLeft = tiers.settings().objectBytes();
  }

  /// The object ends before batches that can't be read; it fails if they are the first, and may be
  /// repaired.
  void select(Outcome<ObjectContent> outcome) {
    long offset = blocks.isEmpty() ? baseOffset : blocks.getLast().endOffset();
    log.read(
        offset,
        (int) Math.min(ObjectContent.BLOCK_BYTES, bytesLeft),
        limitOffset,
        (result, overlapping) -> {
          if (result instanceof ReadResult.Batches batches
              && add(batches, overlapping)
              && hasSpace()) {
            selectNext(outcome);
          } else if (!blocks.isEmpty()) {
            outcome.done(new ObjectContent(baseOffset, blocks, aborted, log.log().epochs()));
          } else if (lostEnd(result) > offset) {
            int epoch =
                Math.max(
                    tiers.pointer().manifest().lastEpoch(), log.log().epochs().epochAt(offset));
            outcome.done(ObjectContent.ofLost(offset, lostEnd(result), Math.max(0, epoch)));
          } else {
            outcome.failed(
                new IOException(
                    result instanceof ReadResult.Refused(Refusal refusal)
                        ? refusal.reason()
                        : "offset " + offset + " is not synced, or awaits a repair"));
          }
        });
  }

  void release() {
    slices.forEach(FileSlice::release);
    slices.clear();
  }

  /// A log reads from the device in the background, which a late upload has found too slow. So its
  /// own pool brings the next blocks into the page cache first.
  private void selectNext(Outcome<ObjectContent> outcome) {
    ObjectContent.Block last = blocks.getLast();
    readAheadLeft -= last.size();
    if (pool != RemoteStorage.Pool.LATE_COPIER
        || readAheadLeft > 0
        || last.file() instanceof BytesFile) {
      context.loop().post(() -> select(outcome));
      return;
    }
    int bytes = (int) Math.min(READ_AHEAD_BYTES, bytesLeft);
    context.run(
        pool,
        _ -> readAfter(last, bytes),
        Outcome.of(
            count -> {
              readAheadLeft = count;
              select(outcome);
            },
            // The selection finds the unreadable batches itself, and has them repaired.
            _ -> select(outcome)));
  }

  /// In a store task. Returns the number of bytes that were read.
  private static int readAfter(ObjectContent.Block block, int bytes) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate(ObjectContent.BLOCK_BYTES);
    int count = 0;
    do {
      count += block.file().read(block.position() + block.size() + count, piece.clear());
    } while (count < bytes && !piece.hasRemaining());
    return count;
  }

  /// The end of the first batches if they are damaged for good; otherwise -1. They would keep all
  /// later records on the disk.
  private long lostEnd(ReadResult first) {
    return !isRepairable()
            && first instanceof ReadResult.Refused(Refusal refusal)
            && refusal.code() == ErrorCode.CORRUPT_MESSAGE
        ? log.log().damages().stream()
            .filter(each -> each.fromOffset() <= baseOffset && baseOffset < each.toOffset())
            .mapToLong(
                each ->
                    Math.min(
                        each.toOffset(), Math.min(limitOffset, baseOffset + Integer.MAX_VALUE)))
            .min()
            .orElse(-1)
        : -1;
  }

  private boolean isRepairable() {
    return tiers.leadership().isReplicated();
  }

  private boolean add(ReadResult.Batches batches, List<AbortedTransaction> overlapping) {
    int size = batches.payload().size();
    // Batches in doubt begin an object, so that `read_committed` gets all earlier ones.
    boolean doubtBegins =
        overlapping.stream().anyMatch(each -> each.isInDoubt() && !aborted.contains(each));
    if (size == 0
        || (blocks.isEmpty() ? doubtBegins && isRepairable() : doubtBegins || size > bytesLeft)) {
      batches.payload().release();
      return false;
    }
    if (batches.payload() instanceof FileSlice slice) {
      slices.add(slice);
      files.add(slice.file().path());
      blocks.add(
          new ObjectContent.Block(slice.file(), slice.position(), size, batches.nextOffset()));
    } else {
      ByteBuffer copy =
          ByteBuffer.allocate(size)
              .put(((Payload.Memory) batches.payload()).bytes().duplicate())
              .flip();
      batches.payload().release();
      blocks.add(ObjectContent.Block.of(copy, batches.nextOffset()));
    }
    aborted.addAll(overlapping);
    bytesLeft -= size;
    return true;
  }

  private boolean hasSpace() {
    return bytesLeft > 0
        && blocks.size() + aborted.size() < ENTRIES_MAX
        && files.size() < FILES_MAX;
  }
}
