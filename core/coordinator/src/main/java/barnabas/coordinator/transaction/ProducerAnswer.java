package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.wire.ErrorCode;

/// The coordinator's response to a producer.
///
/// @param producer the id and epoch to use from now on; NONE on error
public record ProducerAnswer(ErrorCode error, ProducerIdentity producer) {
  public static ProducerAnswer of(ProducerIdentity producer) {
    return new ProducerAnswer(ErrorCode.NONE, producer);
  }

  public static ProducerAnswer refused(ErrorCode error) {
    return new ProducerAnswer(error, ProducerIdentity.NONE);
  }
}
