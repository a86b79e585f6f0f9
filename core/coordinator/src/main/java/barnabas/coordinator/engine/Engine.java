package barnabas.coordinator.engine;

import barnabas.log.AppendResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A [Machine] over an [EventLog]: decides each command on the newest state and holds its answer
/// until that state is committed. Owned by the loop of its log; every method is called there.
///
/// A new engine knows nothing: [#load] it first. The owner of the log tells it how far the log is
/// committed ([#committed]) and when what was appended is lost ([#lost]).
///
/// @param <M> the machine
/// @param <E> its events
public final class Engine<M extends Machine<E>, E> {

  private static final Refusal LOADING =
      new Refusal(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "the state is being loaded");

  private static final Refusal LOST =
      new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the state was lost while deciding");

  private static final Refusal CROWDED =
      new Refusal(ErrorCode.THROTTLING_QUOTA_EXCEEDED, "too many answers wait to be committed");

  private final M machine;
  private final EventLog<E> log;
  private final int heldMax;
  private final ArrayDeque<Held<?>> held = new ArrayDeque<>();

  /// Why commands are refused; null while the state stands.
  private @Nullable Refusal closed = LOADING;

  /// Counts losses and loads, so that what began before one is recognised as stale.
  private long term;

  private long appendedOffset;
  private long committedOffset;

  /// @param heldMax how many answers may wait; commands beyond are refused
  public Engine(M machine, EventLog<E> log, int heldMax) {
    this.machine = machine;
    this.log = log;
    this.heldMax = heldMax;
  }

  /// Rebuilds the state by reading the log from its start. Until that is done, commands are
  /// refused.
  ///
  /// @param loaded hears null once commands are taken, or why not; nothing if [#lost] comes first
  public void load(Consumer<@Nullable Refusal> loaded) {
    long began = ++term;
    refuseHeld(LOADING);
    closed = LOADING;
    machine.reset();
    log.replay(
        new EventLog.Replay<E>() {
          @Override
          public void events(List<E> events) {
            if (term == began) {
              events.forEach(machine::apply);
            }
          }

          @Override
          public void pending(long producerId, List<E> events) {
            if (term == began) {
              events.forEach(event -> machine.applyPending(producerId, event));
            }
          }

          @Override
          public void marked(long producerId, boolean committed) {
            if (term == began) {
              machine.marked(producerId, committed);
            }
          }

          @Override
          public void done(long nextOffset) {
            if (term == began) {
              appendedOffset = nextOffset;
              committedOffset = nextOffset;
              closed = null;
              loaded.accept(null);
            }
          }

          @Override
          public void failed(Refusal refusal) {
            if (term == began) {
              closed = refusal;
              machine.reset();
              loaded.accept(refusal);
            }
          }
        });
  }

  /// The newest state, committed or not. Whoever tells somebody of it does so by [#submit].
  public M state() {
    return machine;
  }

  /// Decides a command, appends its events and applies them, all before this call returns. The
  /// callback hears the answer when everything that the state depended on is committed.
  ///
  /// @return the answer, perhaps not committed yet, for what is kept in step with the newest state;
  ///   null if the command was refused, or its state lost before this call returned
  public <A> @Nullable A submit(
      MachineCommand<? super M, E, A> command, Callback<? super A> callback) {
    if (closed != null) {
      callback.refused(closed);
      return null;
    }
    if (held.size() >= heldMax) {
      callback.refused(CROWDED);
      return null;
    }
    long began = term;
    Decision<E, A> decision = command.decide(machine);
    if (!decision.events().isEmpty()) {
      Refusal refusal = append(decision.events(), decision.producer());
      if (refusal != null) {
        callback.refused(refusal);
        return null;
      }
    }
    answer(decision.answer(), callback);
    return term == began ? decision.answer() : null;
  }

  /// Says that the log is committed up to `offset`, which only rises, and releases the answers that
  /// waited for it. While the state is not loaded nobody waits.
  public void committed(long offset) {
    if (closed != null) {
      return;
    }
    if (offset < committedOffset) {
      throw new IllegalStateException("committed up to " + offset + " after " + committedOffset);
    }
    committedOffset = offset;
    while (!held.isEmpty() && held.getFirst().dependsOn() <= committedOffset) {
      held.removeFirst().release();
    }
  }

  /// Says that the log's owner has appended a producer's marker. Answers wait for it as for an
  /// event. A load that is under way finds it in the log.
  public void marked(long producerId, boolean committed, long endOffset) {
    if (closed == null) {
      appendedOffset = Math.max(appendedOffset, endOffset);
      machine.marked(producerId, committed);
    }
  }

  /// The offset behind all that the newest state depends on.
  public long endOffset() {
    return appendedOffset;
  }

  /// Says that what was appended may be lost, or that this log is led elsewhere: every held answer
  /// is refused, the state is dropped, and commands are refused until it is loaded again.
  public void lost(Refusal refusal) {
    term++;
    closed = refusal;
    machine.reset();
    refuseHeld(refusal);
  }

  /// Whether commands are taken.
  public boolean isOpen() {
    return closed == null;
  }

  /// How many answers wait.
  public int heldCount() {
    return held.size();
  }

  private @Nullable Refusal append(List<E> events, @Nullable ProducerIdentity producer) {
    long before = term;
    return switch (log.append(events, producer)) {
      case AppendResult.Refused(Refusal refusal) -> refusal;
      case AppendResult.Appended(long _, long endOffset) -> {
        if (term != before) {
          yield closed == null ? LOST : closed;
        }
        if (endOffset <= appendedOffset) {
          throw new IllegalStateException(
              "appended up to " + endOffset + " after " + appendedOffset);
        }
        appendedOffset = endOffset;
        events.forEach(
            producer == null
                ? machine::apply
                : event -> machine.applyPending(producer.id(), event));
        yield null;
      }
    };
  }

  private <A> void answer(A answer, Callback<? super A> callback) {
    if (isCommitted()) {
      callback.answered(answer);
    } else {
      held.addLast(new Held<>(appendedOffset, answer, callback));
    }
  }

  /// Whether the newest state is committed.
  private boolean isCommitted() {
    return held.isEmpty() && appendedOffset <= committedOffset;
  }

  private void refuseHeld(Refusal refusal) {
    List<Held<?>> refused = List.copyOf(held);
    held.clear();
    refused.forEach(each -> each.callback().refused(refusal));
  }

  /// An answer that waits until the log is committed up to `dependsOn`.
  private record Held<A>(long dependsOn, A answer, Callback<? super A> callback) {
    void release() {
      callback.answered(answer);
    }
  }
}
