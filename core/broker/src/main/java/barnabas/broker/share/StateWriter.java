package barnabas.broker.share;

import barnabas.broker.peer.OpenShareState;
import barnabas.broker.peer.ShareStateLoaded;
import barnabas.broker.peer.ShareStateWritten;
import barnabas.broker.peer.WriteShareState;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.share.ShareStates;
import barnabas.wire.ErrorCode;
import barnabas.world.Backoff;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads a share partition's state from its group's coordinator, and writes its changes there.
/// Owned by that partition.
///
/// One write is in flight, and the changes made meanwhile share the next. A failed write is
/// repeated as it was. If the coordinator refuses it or stays unreachable, the share partition
/// ends.
final class StateWriter {
  private static final Logger LOG = LoggerFactory.getLogger(StateWriter.class);
  private static final Backoff RETRIES = new Backoff(20, 500);

  /// Below a client's request timeout. Ending sooner would orphan the locks in a coordinator's
  /// fail-over.
  private static final long RETRY_TIMEOUT_NANOS = 15_000_000_000L;

  private static final int PROGRESS_BYTES_MAX = 2_048;

  private final ShareScope scope;
  private final PendingRecords pending;
  private final UnaryOperator<ShareProgress> present;
  private final ArrayDeque<WriteShareState> writes = new ArrayDeque<>();

  /// The callbacks that wait for the writes in flight, and those that wait for the next ones.
  private final ArrayDeque<Consumer<ErrorCode>> covered = new ArrayDeque<>();

  private final ArrayDeque<Consumer<ErrorCode>> waiting = new ArrayDeque<>();
  private ShareProgress progress = ShareProgress.DEFAULT;
  private int writeBytesMax;
  private boolean changed;
  private boolean busy;
  private boolean full;

  /// @param present updates a progress to the partition's present state
  StateWriter(ShareScope scope, PendingRecords pending, UnaryOperator<ShareProgress> present) {
    this.scope = scope;
    this.pending = pending;
    this.present = present;
  }

  /// Opens the stored state, which fences its earlier writers.
  ///
  /// @param loaded gets the progress, and the pages by slot
  void open(int leaderEpoch, BiConsumer<ShareProgress, Map<Integer, ByteBuffer>> loaded) {
    load(
        new OpenShareState(
            scope.groupId, scope.id.topicId(), scope.id.index(), leaderEpoch, -1, -1),
        new TreeMap<>(),
        loaded);
  }

  /// The last progress that was loaded or sent.
  ShareProgress progress() {
    return progress;
  }

  boolean isBusy() {
    return busy;
  }

  /// Whether the coordinator's memory is used up.
  boolean isCoordinatorFull() {
    return full;
  }

  /// Writes the state soon.
  void changed() {
    changed = true;
    if (!busy) {
      busy = true;
      scope.atTurnEnd(this::flush);
    }
  }

  /// Reports when the present state is committed. That also proves that no other broker had opened
  /// the state at the time of this call.
  void whenStored(Consumer<ErrorCode> stored) {
    waiting.add(stored);
    changed();
  }

  void refuseAll(ErrorCode error) {
    covered.addAll(waiting);
    waiting.clear();
    release(error);
  }

  private void load(
      OpenShareState request,
      SortedMap<Integer, ByteBuffer> pages,
      BiConsumer<ShareProgress, Map<Integer, ByteBuffer>> loaded) {
    call(
        answer -> scope.all.link().open(request, answer),
        ShareStateLoaded::errorCode,
        (ShareStateLoaded part) -> {
          progress = ShareLink.progressOf(part.progress());
          writeBytesMax =
              part.writeBytesMax() - PROGRESS_BYTES_MAX - ShareStates.recordBytes(scope.groupId);
          part.pages().forEach(page -> pages.put(page.slot(), ShareLink.copy(page.entries())));
          if (part.more()) {
            load(
                request.withStateEpoch(progress.stateEpoch()).withAfterSlot(pages.lastKey()),
                pages,
                loaded);
          } else {
            loaded.accept(progress, pages);
          }
        });
  }

  /// Pages that don't fit into one write go first, with the old progress. A record is stored as
  /// finished only if it is, so any part of them may be lost.
  private void flush() {
    Invariant.check(writes.isEmpty() && covered.isEmpty(), "earlier writes must be stored", scope);
    changed = false;
    covered.addAll(waiting);
    waiting.clear();
    int recordBytes = ShareStates.recordBytes(scope.groupId);
    if (2L * pending.changedPages() * (recordBytes + PageCodec.BYTES_MAX) <= writeBytesMax) {
      pending.merge();
    }
    List<WriteShareState.ChangedPage> pages = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Integer, ByteBuffer> page :
        pending.takeChanges(scope.all.scratch()).entrySet()) {
      int pageBytes = recordBytes + page.getValue().remaining();
      if (!pages.isEmpty() && bytes + pageBytes > writeBytesMax) {
        enqueue(pages);
        pages = new ArrayList<>();
        bytes = 0;
      }
      pages.add(new WriteShareState.ChangedPage(page.getKey(), page.getValue()));
      bytes += pageBytes;
    }
    progress = present.apply(progress);
    Invariant.ordered(
        ShareStates.unfinished(progress),
        progress.nextOffset() - progress.startOffset(),
        "unfinished records must lie between the start and the next offset",
        scope);
    enqueue(pages);
    sendNext();
  }

  private void enqueue(List<WriteShareState.ChangedPage> pages) {
    progress = progress.withSequence(progress.sequence() + 1);
    writes.add(
        new WriteShareState(
            scope.groupId,
            scope.id.topicId(),
            scope.id.index(),
            ShareLink.bytesOf(progress),
            pages));
  }

  private void sendNext() {
    WriteShareState write = writes.remove();
    call(
        answer -> scope.all.link().write(write, answer),
        ShareStateWritten::errorCode,
        (ShareStateWritten written) -> {
          full = written.full();
          if (writes.isEmpty()) {
            committed();
          } else {
            sendNext();
          }
        });
  }

  private void committed() {
    release(ErrorCode.NONE);
    busy = false;
    if (changed) {
      changed();
    }
  }

  private void release(ErrorCode error) {
    while (!covered.isEmpty()) {
      covered.remove().accept(error);
    }
  }

  private <A> void call(
      Consumer<Consumer<A>> send, Function<A, Short> errorCode, Consumer<A> done) {
    attempt(send, errorCode, done, scope.loop.nanos(), 1);
  }

  private <A> void attempt(
      Consumer<Consumer<A>> send,
      Function<A, Short> errorCode,
      Consumer<A> done,
      long beganNanos,
      int attempts) {
    send.accept(
        scope.guard(
            answer -> {
              ErrorCode error = ErrorCode.of(errorCode.apply(answer));
              if (error == ErrorCode.NONE) {
                done.accept(answer);
              } else if (error == ErrorCode.GROUP_ID_NOT_FOUND) {
                scope.end(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
              } else if (error == ErrorCode.FENCED_STATE_EPOCH
                  || error == ErrorCode.FENCED_LEADER_EPOCH) {
                LOG.info(
                    "{}: unloaded, since its state was reset or opened by another leader", scope);
                scope.end();
              } else if (scope.loop.nanos() - beganNanos > RETRY_TIMEOUT_NANOS) {
                LOG.warn(
                    "{}: unloaded, since its coordinator can't store its state: {}", scope, error);
                scope.end();
              } else {
                scope.after(
                    RETRIES.afterMs(attempts),
                    () -> attempt(send, errorCode, done, beganNanos, attempts + 1));
              }
            }));
  }
}
