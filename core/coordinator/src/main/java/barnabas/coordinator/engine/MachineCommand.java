package barnabas.coordinator.engine;

/// What is asked of a [Machine]. It is decided where the newest state is, and nowhere else.
///
/// @param <M> the machine that it is for
/// @param <E> what may happen
/// @param <A> what is answered
@FunctionalInterface
public interface MachineCommand<M, E, A> {

  /// Decides what comes of it on the machine as it is. Changes nothing.
  Decision<E, A> decide(M machine);
}
