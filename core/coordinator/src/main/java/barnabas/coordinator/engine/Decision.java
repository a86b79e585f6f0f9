package barnabas.coordinator.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What comes of a command.
///
/// @param events what happens, in order, as one atomic batch; empty if nothing does
/// @param answer what is answered once they are committed
/// @param producer whose open transaction the events belong to; null if they count at once
public record Decision<E, A>(List<E> events, A answer, @Nullable ProducerIdentity producer) {

  public Decision {
    events = List.copyOf(events);
  }

  /// Events and the answer to be given once they are committed.
  public static <E, A> Decision<E, A> of(List<E> events, A answer) {
    return new Decision<>(events, answer, null);
  }

  /// An answer that changes nothing.
  public static <E, A> Decision<E, A> answer(A answer) {
    return new Decision<>(List.of(), answer, null);
  }
}
