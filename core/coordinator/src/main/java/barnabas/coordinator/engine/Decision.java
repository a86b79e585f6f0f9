package barnabas.coordinator.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of deciding a command: events and a response.
///
/// @param events appended in order as one atomic batch; empty if nothing changes
/// @param answer the response to send once they are committed
/// @param producer the producer whose open transaction the events belong to; null if not
///   transactional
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
