package barnabas.log.journal;

import barnabas.log.cache.PageChain;
import barnabas.log.cache.WriteCache;
import barnabas.log.file.FrameHeader;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogId;
import barnabas.world.Countdown;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One loop's handle for appending to a directory's journal. Owned by that loop.
///
/// The writer copies its entries into the loop's write cache, as frames. Those of one loop
/// iteration are sent to the journal in one message at its end, and one reply arrives per journal
/// write. The writer also tracks the segments that have bytes in the journal, and passes reclaims
/// on to them.
public final class JournalWriter implements Reclaim.User {
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(JournalFormat.FRAME_ALIGNMENT);

  private final Receiver journal;
  private final int frameBytesMax;
  private final Loop loop;
  private final WriteCache cache;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer header = ByteBuffer.allocate(FrameHeader.BYTES);
  private final ArrayDeque<Frame> outstanding = new ArrayDeque<>();
  private final Set<JournalEntry.Target> targets = new LinkedHashSet<>();
  private final Set<Runnable> renewals = new LinkedHashSet<>();
  private List<Frame> gathered = new ArrayList<>();
  private @Nullable IOException failure;
  private boolean isFull;

  JournalWriter(Receiver journal, JournalSettings settings, Loop loop, WriteCache cache) {
    this.journal = journal;
    this.loop = loop;
    this.frameBytesMax = settings.frameBytesMax();
    this.cache = cache;
  }

  /// The messages that a writer sends to the journal. Callable on any loop.
  interface Receiver {
    /// Receives the frames that a writer encoded in one loop iteration.
    void handOver(JournalWriter writer, List<Frame> frames);

    /// See [JournalWriter#mark].
    void mark(JournalWriter writer, Outcome<Long> outcome);

    /// See [JournalWriter#erase].
    void erase(long writtenMs);

    /// See [JournalWriter#readBegins].
    Runnable readBegins();

    /// See [JournalWriter#foundDamage].
    void foundDamage();

    void abandoned(IOException cause);
  }

  /// Whether batches of that size fit into one frame.
  public boolean accepts(int bytes) {
    return bytes <= frameBytesMax;
  }

  /// Whether entries wait for disk space. Those that the write cache has not admitted must then be
  /// refused.
  public boolean isFull() {
    return isFull;
  }

  /// Appends an entry, whose target is tracked.
  public void append(JournalEntry entry) {
    loop.requireCurrent();
    if (failure instanceof IOException cause) {
      entry.failed(cause);
      return;
    }
    if (gathered.isEmpty()) {
      loop.atTurnEnd(this::handOver);
    }
    int size = entry.bytes().remaining();
    int from = 0;
    do {
      int length = Math.min(size - from, frameBytesMax);
      Frame frame = encode(entry, from, length, from + length == size);
      outstanding.add(frame);
      gathered.add(frame);
      entry.cached(length, frame.chainPosition + FrameHeader.BYTES);
      from += length;
    } while (from < size);
  }

  private Frame encode(JournalEntry entry, int from, int length, boolean isLast) {
    ByteBuffer batches = entry.bytes();
    int index = batches.position() + from;
    crc.reset();
    crc.update(batches.slice(index, length));
    new FrameHeader(
            (int) crc.getValue(),
            entry.log(),
            entry.baseOffset(),
            entry.segmentBaseOffset(),
            (int) (entry.endOffset() - entry.baseOffset()),
            entry.position() + from,
            entry.durableEnd(),
            (from > 0 ? FrameHeader.CONTINUES : 0) | (isLast ? 0 : FrameHeader.IS_CONTINUED),
            length)
        .write(crc, header, 0);
    PageChain chain = cache.chain();
    long position = chain.align(0, JournalFormat.FRAME_ALIGNMENT);
    int bytes = JournalFormat.frameBytes(length);
    chain.append(header, 0, FrameHeader.BYTES);
    chain.append(batches, index, length);
    chain.append(ZEROS, 0, bytes - FrameHeader.BYTES - length);
    return new Frame(entry, entry.position() + from + length, isLast, chain, position, bytes);
  }

  /// Keeps the journal's files until a target no longer needs them.
  public void track(JournalEntry.Target target) {
    targets.add(target);
  }

  /// Has the journal drop its copies of records that are deleted.
  ///
  /// @param writtenMs they were all appended by this time
  public void erase(long writtenMs) {
    journal.erase(writtenMs);
  }

  /// Keeps the journal from using its present files again, since one may have a bad sector.
  public void foundDamage() {
    journal.foundDamage();
  }

  /// Reports that a client's read of unsorted batches begins, and returns the task for its end.
  public Runnable readBegins() {
    return journal.readBegins();
  }

  /// Records a log's durable end in the journal, so that recovery can tell acknowledged from
  /// unacknowledged records. Nothing waits for it.
  public void note(LogId log, long durableEnd) {
    append(new DurableEnd(log, durableEnd));
  }

  /// Runs `renewal` once, before the journal's start next moves. The entries that it appends
  /// outlast that reclaim. The reclaim of a stop runs none, since it must leave the journal empty.
  public void renewAtReclaim(Runnable renewal) {
    renewals.add(renewal);
  }

  public void cancelRenewal(Runnable renewal) {
    renewals.remove(renewal);
  }

  /// Stops tracking a target that is sorted or deleted.
  public void forget(JournalEntry.Target target) {
    targets.remove(target);
  }

  /// Asks for a group number such that every entry of this writer before this call has a smaller
  /// one, and every later entry this or a greater.
  public void mark(Outcome<Long> outcome) {
    loop.requireCurrent();
    handOver();
    journal.mark(this, outcome);
  }

  /// Fails the journal because the directory has failed elsewhere. Must be called before unsynced
  /// segments are closed, so that the journal never discards its copy of their batches.
  public void abandon(IOException cause) {
    loop.requireCurrent();
    failed(cause);
    journal.abandoned(cause);
  }

  @Override
  public Loop loop() {
    return loop;
  }

  /// The first `count` frames that were outstanding are durable. Those of an abandoned journal have
  /// failed already.
  ///
  /// @param isBusy see [JournalLoad]
  void durable(int count, boolean isBusy) {
    isFull = false;
    cache.journalIsBusy(isBusy);
    for (int i = 0; i < count && failure == null; i++) {
      Frame frame = outstanding.remove();
      cache.chain().release(frame.link);
      frame.entry.durable(frame.end, frame.address, frame.endsEntry);
    }
  }

  /// Creates a file for the waiting frames in their reserved disk space.
  void spendReserve(int bytes, Disk.Task<Boolean> creation, Outcome<Boolean> created) {
    cache.spendReserve(
        bytes,
        creation,
        Outcome.of(
            isCreated -> {
              isFull = !isCreated && !outstanding.isEmpty();
              created.done(isCreated);
            },
            created::failed));
  }

  /// Fails all outstanding and future entries, because the journal has failed. Their pages are not
  /// released, since a write may still read them.
  void failed(IOException cause) {
    if (failure != null) {
      return;
    }
    failure = cause;
    gathered.clear();
    while (!outstanding.isEmpty()) {
      outstanding.remove().entry.failed(cause);
    }
  }

  @Override
  public void reclaim(Reclaim wanted, Consumer<Reclaim.Usage> done) {
    cache.journalIsBusy(wanted.isBusy());
    if (wanted.movesStart()) {
      List<Runnable> due = List.copyOf(renewals);
      renewals.clear();
      due.forEach(Runnable::run);
    }
    // By a message, since a truncation drops its segments before it tracks the new ones.
    var left = new Countdown(targets.size(), () -> loop.post(() -> report(done)));
    List.copyOf(targets).forEach(target -> target.reclaim(wanted, left::arrived));
  }

  private void report(Consumer<Reclaim.Usage> done) {
    if (failure != null) {
      return;
    }
    cache.reclaimed();
    var sum = new Reclaim.Usage(JournalFiles.NONE, JournalFiles.NONE, 0, 0, cache.lacksSpace());
    for (Iterator<JournalEntry.Target> all = targets.iterator(); all.hasNext(); ) {
      Reclaim.Usage usage = all.next().usage();
      if (usage.segments() == 0) {
        all.remove();
      }
      sum = sum.plus(usage);
    }
    done.accept(sum);
  }

  private void handOver() {
    if (!gathered.isEmpty()) {
      List<Frame> frames = gathered;
      gathered = new ArrayList<>();
      journal.handOver(this, frames);
    }
  }
}
