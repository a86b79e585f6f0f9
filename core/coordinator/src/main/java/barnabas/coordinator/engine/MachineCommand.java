package barnabas.coordinator.engine;

/// A command for a [Machine]. It is decided only by the engine, on the latest state.
///
/// @param <M> the state machine
/// @param <E> its events
/// @param <A> the response
@FunctionalInterface
public interface MachineCommand<M, E, A> {

  /// Computes the events and the response from the current state. Changes nothing.
  Decision<E, A> decide(M machine);
}
