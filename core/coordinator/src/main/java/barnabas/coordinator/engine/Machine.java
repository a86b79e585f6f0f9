package barnabas.coordinator.engine;

/// The state that an [Engine] keeps. Owned by the engine; [MachineCommand]s read it and decide.
///
/// @param <E> what can happen to it; enough to rebuild the state
public interface Machine<E> {

  /// Changes the state by one event, live and at replay alike. Never refuses: an event happened.
  void apply(E event);

  /// Takes an event of a producer's open transaction. It counts once [#marked] says so. Only a
  /// machine whose commands name a producer gets any.
  default void applyPending(long producerId, E event) {
    throw new IllegalStateException("no event of this machine belongs to a transaction: " + event);
  }

  /// Ends a producer's transaction: its pending events count from now on, or are dropped. It may
  /// have none.
  default void marked(long producerId, boolean committed) {}

  /// Forgets everything: the state before the first event.
  void reset();
}
