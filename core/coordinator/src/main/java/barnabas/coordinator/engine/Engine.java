package barnabas.coordinator.engine;

import barnabas.log.AppendResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a [Machine] over an [EventLog]: decides each command on the latest state, and holds its
/// response until that state is committed. Owned by the loop of its log; every method is called
/// there.
///
/// Call [#load] first. The log's owner reports the high watermark ([#committed]) and the loss of
/// appended records ([#lost]).
///
/// @param <M> the state machine
/// @param <E> its events
public final class Engine<M extends Machine<E>, E> {

  private static final Refusal LOADING =
      new Refusal(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "the state is being loaded");

  private static final Refusal LOST =
      new Refusal(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "the coordinator was unloaded while it processed the request");

  private static final Refusal CROWDED =
      new Refusal(
          ErrorCode.THROTTLING_QUOTA_EXCEEDED, "too many responses are waiting for a commit");

  private final M machine;
  private final EventLog<E> log;
  private final int heldMax;
  private final ArrayDeque<Held<?>> held = new ArrayDeque<>();

  /// The error for all commands; null while the state is loaded.
  private @Nullable Refusal closed = LOADING;

  /// Counts losses and loads, so that an operation that began before one is recognized as stale.
  private long term;

  private long appendedOffset;
  private long committedOffset;

  /// @param heldMax how many answers may wait; commands beyond are refused
  public Engine(M machine, EventLog<E> log, int heldMax) {
    this.machine = machine;
    this.log = log;
    this.heldMax = heldMax;
  }

  /// Rebuilds the state by replaying the log from its start. Until then, commands are rejected.
  ///
  /// @param loaded called with null on success, or with the error; not called if [#lost] comes
  ///   first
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

  /// The latest state, committed or not. Responses based on it must go through [#submit].
  public M state() {
    return machine;
  }

  /// Decides a command, appends its events and applies them, all before this call returns. Exactly
  /// one of the two callbacks is called, once, on the engine's loop, possibly before this call
  /// returns.
  ///
  /// @param answered gets the response when all state that it depends on is committed
  /// @param refused called if the command was rejected, or the state that it depended on was lost.
  ///   In the second case its events may still turn out to be committed.
  /// @return the response, possibly not committed yet, for updating in-memory state; null if the
  ///   command was rejected, or the state was lost before this call returned
  public <A> @Nullable A submit(
      MachineCommand<? super M, E, A> command,
      Consumer<? super A> answered,
      Consumer<Refusal> refused) {
    if (closed != null) {
      refused.accept(closed);
      return null;
    }
    if (held.size() >= heldMax) {
      refused.accept(CROWDED);
      return null;
    }
    long began = term;
    Decision<E, A> decision = command.decide(machine);
    if (!decision.events().isEmpty()) {
      Refusal refusal = append(decision.events(), decision.producer());
      if (refusal != null) {
        refused.accept(refusal);
        return null;
      }
    }
    answer(decision.answer(), answered, refused);
    return term == began ? decision.answer() : null;
  }

  /// Reports that the log is committed up to `offset`, which never decreases, and releases the
  /// responses that waited for it. Ignored while the state is not loaded.
  public void committed(long offset) {
    if (closed != null) {
      return;
    }
    Invariant.ordered(committedOffset, offset, "the committed offset must not decrease", machine);
    committedOffset = offset;
    while (!held.isEmpty() && held.getFirst().dependsOn() <= committedOffset) {
      held.removeFirst().release();
    }
  }

  /// Reports that the log's owner has appended a producer's marker. Responses wait for it as for an
  /// event. A load in progress finds it in the log.
  public void marked(long producerId, boolean committed, long endOffset) {
    if (closed == null) {
      appendedOffset = Math.max(appendedOffset, endOffset);
      machine.marked(producerId, committed);
    }
  }

  /// The log end offset that the latest state depends on.
  public long endOffset() {
    return appendedOffset;
  }

  /// Reports that appended events may be lost, or that another broker leads this log. All held
  /// responses fail, the state is dropped, and commands are rejected until it is reloaded.
  public void lost(Refusal refusal) {
    term++;
    closed = refusal;
    machine.reset();
    refuseHeld(refusal);
  }

  /// Whether commands are accepted.
  public boolean isOpen() {
    return closed == null;
  }

  /// How many answers wait.
  public int heldCount() {
    return held.size();
  }

  private @Nullable Refusal append(List<E> events, @Nullable ProducerIdentity producer) {
    events.forEach(machine::checkTransition);
    long before = term;
    return switch (log.append(events, producer)) {
      case AppendResult.Refused(Refusal refusal) -> refusal;
      case AppendResult.Appended(long _, long endOffset) -> {
        if (term != before) {
          yield closed == null ? LOST : closed;
        }
        Invariant.ordered(
            appendedOffset + 1, endOffset, "an append must raise the end offset", machine);
        appendedOffset = endOffset;
        events.forEach(
            producer == null
                ? machine::apply
                : event -> machine.applyPending(producer.id(), event));
        yield null;
      }
    };
  }

  private <A> void answer(A answer, Consumer<? super A> answered, Consumer<Refusal> refused) {
    if (isCommitted()) {
      answered.accept(answer);
    } else {
      held.addLast(new Held<>(appendedOffset, answer, answered, refused));
    }
  }

  /// Whether the newest state is committed.
  private boolean isCommitted() {
    return held.isEmpty() && appendedOffset <= committedOffset;
  }

  private void refuseHeld(Refusal refusal) {
    List<Held<?>> waiting = List.copyOf(held);
    held.clear();
    waiting.forEach(each -> each.refused().accept(refusal));
  }

  /// A response that waits until the log is committed up to `dependsOn`.
  private record Held<A>(
      long dependsOn, A answer, Consumer<? super A> answered, Consumer<Refusal> refused) {
    void release() {
      answered.accept(answer);
    }
  }
}
