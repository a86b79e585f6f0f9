package barnabas.coordinator.engine;

/// The state machine that an [Engine] runs. Owned by the engine; [MachineCommand]s read it to make
/// decisions.
///
/// @param <E> its events, from which the state can be rebuilt
public interface Machine<E> {

  /// Asserts that a command's event may follow the present state, before the event is appended. A
  /// replay is not checked, since compaction and losses leave events out.
  default void checkTransition(E event) {}

  /// Changes the state by one event, live and at replay alike. Never refuses: an event happened.
  void apply(E event);

  /// Applies an event of a producer's open transaction. It takes effect when [#marked] reports a
  /// commit. Called only for machines whose commands name a producer.
  default void applyPending(long producerId, E event) {
    throw new IllegalStateException("this state machine has no transactional events: " + event);
  }

  /// Ends a producer's transaction: its pending events take effect, or are dropped. It may have
  /// none.
  default void marked(long producerId, boolean committed) {}

  /// Forgets everything: the state before the first event.
  void reset();
}
