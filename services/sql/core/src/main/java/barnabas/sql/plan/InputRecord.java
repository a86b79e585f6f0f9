package barnabas.sql.plan;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Packet;
import barnabas.sql.topic.Timed;

/// A record of an input topic that waits for its turn in the merge of a query's partitions.
interface InputRecord extends Timed {

  TopicPartition partition();

  /// Advances the stream time and emits the record's packets, on the reader's thread.
  ///
  /// @param clock of its partition
  /// @param readMs when it was read, by the wall clock
  void pass(StreamClocks.Clock clock, long readMs, Packet.Output out);
}
