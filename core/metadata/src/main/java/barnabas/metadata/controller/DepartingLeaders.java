package barnabas.metadata.controller;

import barnabas.metadata.command.FinishMoves;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.Move;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.PartitionState;
import barnabas.world.Loop;
import barnabas.world.SlicedWork;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Completes reassignments whose last step is to remove the current leader, and retries if its
/// successor has not caught up. Owned by the quorum's loop, for one term of the controller.
final class DepartingLeaders {
  /// A new controller has a fail-over to see to before it reads the image.
  private static final long FIRST_READ_MS = 1_000;

  /// A failed drain has paused appends, so the next one is not tried at once.
  private static final long RETRY_MS = 5_000;

  private static final int STEP_PARTITIONS_MAX = 500;
  private static final int READS_PER_SLICE = 4_000;

  private final Loop loop;
  private final ImageFollower committed;
  private final BiConsumer<FinishMoves, Runnable> controller;
  private final Set<PartitionId> departing = new LinkedHashSet<>();
  private final SequencedSet<PartitionId> due = new LinkedHashSet<>();
  private final SlicedWork reads;
  private Loop.@Nullable Timer timer;
  private boolean finishing;
  private boolean stopped;

  /// @param controller attempts a change, and calls back when the attempt has ended
  DepartingLeaders(
      Loop loop, ImageFollower committed, BiConsumer<FinishMoves, Runnable> controller) {
    this.loop = loop;
    this.committed = committed;
    this.controller = controller;
    this.reads = new SlicedWork(loop, READS_PER_SLICE);
    this.timer = loop.after(FIRST_READ_MS, this::readImage);
  }

  void stop() {
    stopped = true;
    if (timer != null) {
      timer.cancel();
    }
    reads.clear();
  }

  void changed(ClusterDelta delta) {
    var after = new PartitionLookup(delta.after());
    reads.add(delta.changedPartitions().iterator(), id -> note(id, after.partition(id)));
    reads.add(this::finishDue);
    reads.start();
  }

  private void readImage() {
    timer = null;
    changed(ClusterDelta.whole(committed.index(), committed.image()));
  }

  private void retry() {
    timer = null;
    List<PartitionId> postponed = List.copyOf(departing);
    departing.clear();
    postponed.forEach(this::note);
    finishDue();
  }

  private void note(PartitionId id) {
    note(id, committed.image().partition(id));
  }

  private void note(PartitionId id, @Nullable PartitionState partition) {
    Move move = partition == null ? null : partition.move();
    if (partition != null && move != null && move.mayRemoveLeader(partition)) {
      if (departing.add(id)) {
        due.add(id);
      }
    } else {
      departing.remove(id);
      due.remove(id);
    }
  }

  private void finishDue() {
    if (stopped || finishing) {
      return;
    }
    List<PartitionId> step = new ArrayList<>();
    while (!due.isEmpty() && step.size() < STEP_PARTITIONS_MAX) {
      step.add(due.removeFirst());
    }
    if (!step.isEmpty()) {
      finishing = true;
      controller.accept(new FinishMoves(step), this::finished);
    } else if (timer == null && !departing.isEmpty()) {
      timer = loop.after(RETRY_MS, this::retry);
    }
  }

  private void finished() {
    finishing = false;
    finishDue();
  }
}
