package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.wire.ErrorCode;

/// The coordinator's answer to a producer.
///
/// @param producer the identity that it goes on with; NONE with an error
public record ProducerAnswer(ErrorCode error, ProducerIdentity producer) {
  public static ProducerAnswer of(ProducerIdentity producer) {
    return new ProducerAnswer(ErrorCode.NONE, producer);
  }

  public static ProducerAnswer refused(ErrorCode error) {
    return new ProducerAnswer(error, ProducerIdentity.NONE);
  }
}
