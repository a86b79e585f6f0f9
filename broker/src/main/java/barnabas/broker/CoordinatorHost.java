package barnabas.broker;

import barnabas.coordinator.engine.Coordinator;
import barnabas.replica.Partition;
import barnabas.replica.PartitionListener;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/// Keeps one coordinator in step with its partition. Owned by that partition's loop.
///
/// A bug that the coordinator meets costs the request that met it an error, and the coordinator
/// what it had not stored: it is closed, and loads its state again.
final class CoordinatorHost<T extends Coordinator> implements PartitionListener {
  private static final long LOAD_AGAIN_MS = 500;
  private static final long LOAD_AGAIN_MS_MAX = 15_000;

  private final Bugs bugs;
  private final Partition partition;
  private final GuardedLoop loop;
  private final T coordinator;
  private final Set<Once<?>> unanswered = new LinkedHashSet<>();
  private int loads;

  /// @param make makes the coordinator of a partition, on the loop that it is given
  CoordinatorHost(Shard shard, Partition partition, BiFunction<Partition, Loop, T> make) {
    this.bugs = shard.bugs();
    this.partition = partition;
    this.loop = new GuardedLoop(shard.loop(), this::failed);
    this.coordinator = make.apply(partition, loop);
  }

  Partition partition() {
    return partition;
  }

  T coordinator() {
    return coordinator;
  }

  /// Tells the coordinator something that needs no answer.
  void tell(Consumer<T> news) {
    loop.run(() -> news.accept(coordinator));
  }

  /// Puts a question to the coordinator.
  ///
  /// @param refused makes the answer if a bug is met
  /// @param answer hears once
  <A> void ask(
      BiConsumer<T, Consumer<A>> question, Function<ErrorCode, A> refused, Consumer<A> answer) {
    Once<A> once = new Once<>(refused, answer);
    unanswered.add(once);
    try {
      question.accept(coordinator, once);
    } catch (RuntimeException bug) {
      once.ifDropped = ErrorCode.UNKNOWN_SERVER_ERROR;
      failed(bug);
    }
  }

  private void failed(RuntimeException bug) {
    bugs.met("coordinating " + partition.topic() + "-" + partition.id().partition(), bug);
    List<Once<?>> asked = List.copyOf(unanswered);
    undone(new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "a bug was met"));
    asked.forEach(Once::drop);
  }

  @Override
  public void leads() {
    load(LOAD_AGAIN_MS);
  }

  /// Loads the state, again and again while that can't be done: the log may be out of room, and be
  /// cut at this moment.
  ///
  /// @param againMs when to try again, if it can't be done now
  private void load(long againMs) {
    int began = ++loads;
    coordinator.load(
        refusal -> {
          if (refusal != null && loads == began) {
            loop.after(againMs, () -> loadAgain(began, againMs));
          }
        });
  }

  private void loadAgain(int began, long waitedMs) {
    if (loads == began) {
      load(Math.min(2 * waitedMs, LOAD_AGAIN_MS_MAX));
    }
  }

  @Override
  public void committed(long offset) {
    loop.run(() -> coordinator.committed(offset));
  }

  @Override
  public void marked(long producerId, boolean committed, long endOffset) {
    loop.run(() -> coordinator.marked(producerId, committed, endOffset));
  }

  @Override
  public void undone(Refusal refusal) {
    coordinator.lost(refusal);
    load(LOAD_AGAIN_MS);
  }

  @Override
  public void resigned(Refusal refusal) {
    loads++;
    coordinator.lost(refusal);
  }

  /// Hands the first answer on, and no other.
  private final class Once<A> implements Consumer<A> {
    private final Function<ErrorCode, A> refused;
    private final Consumer<A> answer;
    private ErrorCode ifDropped = ErrorCode.COORDINATOR_NOT_AVAILABLE;

    Once(Function<ErrorCode, A> refused, Consumer<A> answer) {
      this.refused = refused;
      this.answer = answer;
    }

    /// Answers for a coordinator that may have lost the question to a bug.
    void drop() {
      accept(refused.apply(ifDropped));
    }

    @Override
    public void accept(A given) {
      if (unanswered.remove(this)) {
        answer.accept(given);
      }
    }
  }
}
