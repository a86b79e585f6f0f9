package barnabas.replica.model;

import barnabas.log.producer.ProducerSummary;
import barnabas.wire.ErrorCode;
import java.util.List;

/// A partition's producer states for DescribeProducers, or an error.
public record KnownProducers(ErrorCode error, List<ProducerSummary> producers) {
  public static KnownProducers refused(ErrorCode error) {
    return new KnownProducers(error, List.of());
  }
}
